life: v1
title: a revert replaces a lost primary that came back with the rejected version
metrics: {request-success-rate: {versions: {v2: 50}}}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 5m, delete: Deployment/podinfo-primary}
  - {at: 7m, deploy: v1}
expect: {phase: Succeeded, promoted: v1, serving: 2, states: [{at: 419s, promoted: v2}]}
