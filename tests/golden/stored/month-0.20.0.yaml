apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: failing
  namespace: shop
  annotations: {coalmine.dev/series: http_requests_total duration=took_seconds}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: failing}
  service: {port: 80}
  analysis:
    interval: 2m
    threshold: 3
    stepWeights: [20, 30, 40, 50]
    metrics:
    - {name: request-success-rate, interval: 2m, thresholdRange: {min: 99}}
    - {name: request-duration, interval: 2m, thresholdRange: {max: 500}}
