# A sync has scaled the target up, and the primary is down. The pause keeps the phase at Waiting.
life: v1
title: users move to a reverted target during a pause, and not before the revert
canary: {analysis: {webhooks: [{name: office, type: confirm-rollout, url: "http://office/"}]}}
hooks: {office: closed}
timeline:
  - {at: 65s, pods: {primary: down}}
  - {at: 66s, deploy: v2}
  - {at: 67s, scale: 2}
  - {at: 95s, command: pause}
  - {at: 155s, deploy: v1}
expect: {states: [{at: 154s, canaryWeight: 0}, {at: 165s, phase: Waiting, canaryWeight: 100}]}
