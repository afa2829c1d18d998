# A Canary with replica-based steps, as `coalmine init --prometheus URL` writes it for four pods and quiet nights.
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: web
  namespace: shop
  annotations:
    coalmine.dev/weight-by: pods
    coalmine.dev/replicas: "4"
    coalmine.dev/quick-revert: 24h
    coalmine.dev/warm-up: 1m
    coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=10m disaster=50
    coalmine.dev/judge.request-duration: threshold gather=100 max-wait=10m
    coalmine.dev/judge.request-mean-duration: threshold gather=100 max-wait=10m
    coalmine.dev/judge.request-4xx-rate: threshold gather=100 max-wait=10m
    coalmine.dev/series: http_requests_total duration=http_request_duration_seconds percentile=95 status=code
spec:
  provider: kubernetes
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80}
  analysis:
    interval: 2m
    threshold: 3
    stepWeights: [10, 25, 50]
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 5m}
      - {name: request-duration, thresholdRange: {max: 250}, interval: 5m}
      - {name: request-mean-duration, thresholdRange: {max: 100}, interval: 5m}
      - {name: request-4xx-rate, thresholdRange: {max: 25}, interval: 5m}
