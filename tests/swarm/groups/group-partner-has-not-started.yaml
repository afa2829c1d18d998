life: v1
title: a member that was suspended does not start after its partner has failed
timeline:
  - {at: 3m, canary: back, suspend: true}
  - {at: 5m, canary: front, deploy: f2}
  - {at: 5m, canary: back, deploy: b2}
  - {at: 10m, canary: front, command: abort}
  - {at: 12m, restart: true}
  - {at: 15m, canary: back, suspend: false}
  - {at: 30m, canary: front, deploy: f3}
until: 45m
expect:
  canaries:
    front: {promoted: f3}
    back: {promoted: b2, states: [{at: 29m, promoted: v1, canaryPods: 0}]}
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
