# Both members have passed. The promotion of podinfo is refused, and then its version fails.
life: v1
title: a member of a group is still judged while its promotion is refused
canary: {}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 35s, canary: other, deploy: w2}
  - {at: 45s, fail: update Deployment/podinfo-primary, status: 403, for: 5m}
  - {at: 2m, metrics: {request-success-rate: {versions: {v2: 10}}}}
expect:
  states: [{at: 119s, canaryWeight: 40}, {at: 2m35s, phase: Failed, canaryWeight: 0}]
  promoted: v1
  canaries: {other: {promoted: w2}}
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
