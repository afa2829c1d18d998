life: v1
title: InSync is Diverged while a primary that was lost runs the rejected version
metrics: {request-success-rate: {versions: {v2: 50}}}
timeline:
  - {at: 55s, delete: Deployment/podinfo-primary}
  - {at: 55s, deploy: v2}
  - {at: 5m, deploy: v1}
until: 10m
expect:
  promoted: v1
  inSync: Promoted
  states: [{at: 299s, phase: Failed, promoted: v2, inSync: Diverged}]
