life: v1
title: nobody waits for a member without replicas, which is analysed when it wakes
world: {startup: 20s}
metrics: {request-success-rate: {versions: {bad: 10}}}
timeline:
  - {at: 3m, canary: cart, scale: 0}
  - {at: 5m, canary: web, deploy: v2}
  - {at: 5m, canary: cart, deploy: bad}
  - {at: 6m, restart: true}
  - {at: 15m, canary: cart, scale: 4}
until: 25m
expect:
  canaries:
    web: {promoted: v2, rollout: done, states: [{at: 12m, promoted: v2}]}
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
