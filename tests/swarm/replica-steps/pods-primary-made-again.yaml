life: v1
title: a primary that is deleted during a step gets all of its pods back, not those of the step
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [10, 50]}}
world: {replicas: 10}
timeline:
  - {at: 270s, deploy: v2}
  - {at: 330s, delete: Deployment/podinfo-primary}
until: 1h
expect: {primaryPods: 10, canaryPods: 0}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
