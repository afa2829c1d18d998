life: v1
title: a release is judged while it waits for a person
canary: {provider: istio}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 20m, metrics: {request-success-rate: {versions: {v2: 90, default: 100}}}}
until: 40m
expect:
  phase: Failed
  promoted: v1
  states: [{at: 19m, canaryWeight: 20}, {at: 21m, canaryWeight: 0}]
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/step-lengths: "20=manual"}}
