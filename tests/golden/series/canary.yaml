apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: web
  namespace: shop
  annotations:
    coalmine.dev/weight-by: pods
    coalmine.dev/judge.request-success-rate: threshold gather=100
    coalmine.dev/judge.request-duration: threshold gather=100
    coalmine.dev/judge.request-4xx-rate: threshold gather=100
    coalmine.dev/series: >-
      http_seconds_count status=code
spec:
  provider: kubernetes
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}}
      - {name: request-duration, thresholdRange: {max: 500}}
      - {name: request-4xx-rate, thresholdRange: {max: 30}}
