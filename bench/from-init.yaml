# A Canary with `gather`, as `coalmine init --prometheus URL` writes it for a service with quiet nights.
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: web
  namespace: shop
  annotations:
    coalmine.dev/replicas: "4"
    coalmine.dev/quick-revert: 24h
    coalmine.dev/warm-up: 1m
    coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=30m disaster=50
    coalmine.dev/judge.request-duration: threshold gather=100 max-wait=30m
    coalmine.dev/judge.request-mean-duration: threshold gather=100 max-wait=30m
    coalmine.dev/judge.request-4xx-rate: threshold gather=100 max-wait=30m
    coalmine.dev/series: >-
      istio percentile=95
spec:
  provider: istio
  targetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: web
  revertOnDeletion: true
  service:
    port: 8080
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [10, 25, 50]
    metrics:
      - name: request-success-rate
        thresholdRange: {min: 99}
        interval: 2m
      - name: request-duration
        thresholdRange: {max: 250}
        interval: 2m
      - name: request-mean-duration
        thresholdRange: {max: 100}
        interval: 2m
      - name: request-4xx-rate
        thresholdRange: {max: 25}
        interval: 2m
