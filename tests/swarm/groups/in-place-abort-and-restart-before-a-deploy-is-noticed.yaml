life: v1
title: a restart right after an abort does not release an unnoticed part of the deploy
world: {startup: 20s}
timeline:
  - {at: 5m, canary: cart, deploy: v2}
  - {at: 302s, canary: web, deploy: v2}
  - {at: 302100ms, canary: cart, command: abort}
  - {at: 302500ms, restart: true}
until: 20m
expect:
  canaries:
    web: {promoted: v1, rollout: failed, states: [{at: 6m, rollout: failed}]}
    cart: {promoted: v1, rollout: failed}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 4
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: "web:v1"}]}}
--- {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/group: shop}}
spec:
  provider: kubernetes
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 2
    stepWeights: [25, 50]
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: cart}
spec:
  replicas: 4
  selector: {matchLabels: {app: cart}}
  template: {metadata: {labels: {app: cart}}, spec: {containers: [{name: c, image: "cart:v1"}]}}
--- {apiVersion: v1, kind: Service, metadata: {name: cart}, spec: {selector: {app: cart}, ports: [{port: 80}]}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: cart, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/group: shop}}
spec:
  provider: kubernetes
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: cart}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 2
    stepWeights: [25, 50]
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
