life: v1
title: the next commit comes while one member is still being promoted
metrics: {request-success-rate: {versions: {b3: 10}}}
timeline:
  - {at: 5m, canary: front, deploy: f2}
  - {at: 5m, canary: back, deploy: b2}
  - {at: 7m30s, canary: back, pods: {primary: 2}} # its new pods are slow
  - {at: 11m30s, canary: front, deploy: f3}
  - {at: 11m30s, canary: back, deploy: b3}
  - {at: 13m30s, restart: true}
  - {at: 16m, canary: back, pods: {primary: up}}
until: 40m
expect:
  canaries:
    front: {promoted: f2, phase: Failed}
    back: {promoted: b2, phase: Failed}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: front}
spec:
  replicas: 2
  selector: {matchLabels: {app: front}}
  template: {metadata: {labels: {app: front}}, spec: {containers: [{name: c, image: "front:v1"}]}}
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
