life: v1
title: a revert replaces a lost primary that came back with a version that was never started
canary: {analysis: {webhooks: [{name: gate, type: confirm-rollout, url: "http://gate.test/"}]}}
hooks: {gate: 403}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 3m, delete: Deployment/podinfo-primary}
  - {at: 4m, deploy: v1}
  - {at: 5m, hook: {gate: 200}}
expect: {phase: Succeeded, promoted: v1, serving: 2, states: [{at: 239s, phase: Waiting, promoted: v2}]}
