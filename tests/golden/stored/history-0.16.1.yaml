apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: istio, namespace: shop}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: istio}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 1m, thresholdRange: {max: 500}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: linkerd, namespace: shop}
spec:
  provider: linkerd
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: linkerd}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 1m, thresholdRange: {max: 500}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: kuma, namespace: shop}
spec:
  provider: kuma
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: kuma}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 1m, thresholdRange: {max: 500}}
