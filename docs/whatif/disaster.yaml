apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: web
  namespace: shop
  annotations:
    coalmine.dev/judge.request-success-rate: threshold disaster=50
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [33, 50]
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
      - {name: request-duration, thresholdRange: {max: 500}, interval: 1m}
