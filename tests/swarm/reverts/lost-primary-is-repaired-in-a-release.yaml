life: v1
title: a revert replaces a lost primary that came back with the version under analysis
canary: {analysis: {stepWeight: 2}}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 3m, delete: Deployment/podinfo-primary}
  - {at: 4m, deploy: v1}
expect: {phase: Succeeded, promoted: v1, serving: 2, states: [{at: 239s, promoted: v2}]}
