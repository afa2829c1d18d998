life: v1
title: a sync does not bring a rejected worker back under a pause, suspend or an invalid spec
canary:
  provider: kubernetes
  service: null
  analysis: {interval: 1m, stepWeights: [25, 50]}
world: {replicas: 4, startup: 3s}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
  - {at: 270s, deploy: v2}
  - {at: 15m, command: pause}
  - {at: 16m10s, scale: 4}
  - {at: 17m, command: resume}
  - {at: 18m, suspend: true}
  - {at: 19m10s, scale: 4}
  - {at: 20m, suspend: false}
  - {at: 21m, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/rollback: at-onse}}}}
  - {at: 22m10s, scale: 4}
  - {at: 23m, restart: true}
  - {at: 24m10s, scale: 4}
until: 30m
expect:
  states:
    - {at: 16m20s, phase: Failed, canaryPods: 0}
    - {at: 19m20s, canaryPods: 0}
    - {at: 22m20s, canaryPods: 0}
    - {at: 24m20s, canaryPods: 0}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
