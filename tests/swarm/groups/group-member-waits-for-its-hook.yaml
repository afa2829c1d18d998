life: v1
title: a member goes back with its partner although its own webhook hangs
timeline:
  - {at: 5m, canary: front, deploy: f2}
  - {at: 5m, canary: back, deploy: b2}
  - {at: 6m30s, hook: {load: {status: 200, takes: 9m}}}
  - {at: 8m, canary: back, command: abort}
until: 20m
expect:
  canaries:
    front: {phase: Failed, states: [{at: 7m59s, canaryWeight: 20}, {at: 8m8s, canaryWeight: 0}]}
    back: {phase: Failed}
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
    webhooks: [{name: load, type: rollout, url: "http://load/", timeout: 10m}]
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
