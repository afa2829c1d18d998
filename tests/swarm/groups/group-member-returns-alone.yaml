life: v1
title: neither a rotated Secret nor a push releases a member that was taken back, until its partner is fixed
metrics: {request-success-rate: {versions: {b2: 10}}}
timeline:
  - {at: 5m, canary: front, deploy: f2}
  - {at: 5m, canary: back, deploy: b2}
  - {at: 15m, canary: front, replace: true}
  - {at: 16m, restart: true}
  - {at: 20m, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: dHdv}}}
  - {at: 25m, restart: true}
  - {at: 30m, canary: front, deploy: f3}
  - {at: 45m, canary: back, deploy: b3}
until: 1h
expect:
  canaries:
    front: {promoted: f3, event: "back.test of group shop, whose revision has failed", states: [{at: 44m, phase: Failed, promoted: v1, canaryPods: 0}]}
    back: {promoted: b3}
---
{apiVersion: v1, kind: Secret, metadata: {name: db}, type: Opaque, data: {password: b25l}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: front}
spec:
  replicas: 2
  selector: {matchLabels: {app: front}}
  template: {metadata: {labels: {app: front}}, spec: {containers: [{name: c, image: "front:v1", envFrom: [{secretRef: {name: db}}]}]}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: front, annotations: {coalmine.dev/group: shop}}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: front}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 2
    maxWeight: 40
    stepWeight: 20
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: back}
spec:
  replicas: 2
  selector: {matchLabels: {app: back}}
  template: {metadata: {labels: {app: back}}, spec: {containers: [{name: c, image: "back:v1"}]}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: back, annotations: {coalmine.dev/group: shop}}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: back}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 2
    maxWeight: 40
    stepWeight: 20
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
