life: v1
title: a pause and confirm-rollout hold a revert during the promotion
canary: {analysis: {interval: 1m, stepWeights: [10, 25, 50], webhooks: [{name: office, type: confirm-rollout, url: "http://office/"}]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 16m10s, command: pause}
  - {at: 16m15s, deploy: v1}
  - {at: 17m10s, close: office}
  - {at: 17m15s, command: resume}
  - {at: 18m30s, open: office}
until: 28m
expect: {phase: Succeeded, promoted: v1, states: [{at: 18m29s, promoted: v2}, {at: 19m31s, promoted: v1}]}
