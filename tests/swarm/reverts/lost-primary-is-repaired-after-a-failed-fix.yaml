life: v1
title: a revert replaces a lost primary, although another version has failed since
metrics: {request-success-rate: {versions: {v2: 50, v3: 50}}}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 5m, delete: Deployment/podinfo-primary}
  - {at: 7m, deploy: v3}
  - {at: 10m, deploy: v1}
expect: {phase: Succeeded, promoted: v1, serving: 2, states: [{at: 599s, phase: Failed, promoted: v2}]}
