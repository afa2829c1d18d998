life: v1
title: production that wakes during a release gets the number that was set
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [50]}}
world: {replicas: 4}
timeline:
  - {at: 100s, scale: {primary: 0}}
  - {at: 150s, deploy: v2}
  - {at: 10m10s, scale: {primary: 6}}
  - {at: 15m, command: approve}
until: 30m
expect: {promoted: v2, primaryPods: 6, states: [{at: 14m, primaryPods: 3, canaryPods: 3}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/step-lengths: 50=manual}}}
