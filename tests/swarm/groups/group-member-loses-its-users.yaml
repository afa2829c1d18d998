# The changed route makes the operator look at podinfo between two ticks, and it finds no pods.
life: v1
title: the group waits for a member that has lost its users between two ticks
canary: {analysis: {interval: 1m, maxWeight: 80}}
timeline:
  - {at: 3m5s, deploy: v2}
  - {at: 3m5s, canary: other, deploy: w2}
  - {at: 6m20s, scale: 0}
  - {at: 6m22s, routes: {primary: 10, canary: 90}}
expect:
  states: [{at: 6m19s, canaryWeight: 60}, {at: 6m25s, canaryWeight: 0}]
  promoted: v2
  canaries: {other: {promoted: w2, states: [{at: 6m40s, canaryWeight: 0}, {at: 6m55s, canaryWeight: 0}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/group: shop}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: other}
spec:
  selector: {matchLabels: {app: other}}
  template: {metadata: {labels: {app: other}}, spec: {containers: [{name: c, image: "other:w1"}]}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: other, annotations: {coalmine.dev/group: shop}}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: other}
  service: {port: 80}
  analysis:
    interval: 10s
    threshold: 2
    maxWeight: 40
    stepWeight: 20
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
