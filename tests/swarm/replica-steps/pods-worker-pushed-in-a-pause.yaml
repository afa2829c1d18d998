life: v1
title: a worker that is pushed during a pause takes no work until the pause ends
canary:
  provider: kubernetes
  service: null
  analysis: {interval: 1m, stepWeights: [25, 50]}
world: {replicas: 8}
timeline:
  - {at: 270s, deploy: v2}
  - {at: 6m30s, command: pause}
  - {at: 8m30s, deploy: v3}
  - {at: 30m, command: resume}
until: 1h
expect:
  promoted: v3
  states:
    - {at: 8m, canaryPods: 2, primaryPods: 6}
    - {at: 9m30s, canaryPods: 0, primaryPods: 8}
    - {at: 29m30s, canaryPods: 0, primaryPods: 8}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
