life: v1
title: in copy mode, a hotfix to an idle member right after an abort is released alone
world: {startup: 20s}
timeline:
  - {at: 5m, canary: cart, deploy: v2}
  - {at: 5m, canary: pay, deploy: v2}
  - {at: 450s, canary: cart, command: abort}
  - {at: 452s, canary: web, deploy: fix}
until: 20m
expect:
  canaries:
    web: {phase: Succeeded, promoted: fix}
    cart: {phase: Failed, promoted: v1}
    pay: {phase: Failed, promoted: v1}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: "web:v1"}]}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, annotations: {coalmine.dev/group: shop}}
spec:
  provider: istio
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
  selector: {matchLabels: {app: cart}}
  template: {metadata: {labels: {app: cart}}, spec: {containers: [{name: c, image: "cart:v1"}]}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: cart, annotations: {coalmine.dev/group: shop}}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: cart}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 2
    stepWeights: [25, 50]
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: pay}
spec:
  selector: {matchLabels: {app: pay}}
  template: {metadata: {labels: {app: pay}}, spec: {containers: [{name: c, image: "pay:v1"}]}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: pay, annotations: {coalmine.dev/group: shop}}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: pay}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 2
    stepWeights: [25, 50]
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
