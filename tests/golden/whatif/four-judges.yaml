# Four metrics that are compared with the primary's, ten times. One failed check rolls back. Broken bounds would add to alpha, so they are ignored.
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: shop
  namespace: test
  annotations:
    coalmine.dev/judge.request-success-rate: mann-whitney alpha=0.01 tolerance=0.001 bounds=ignore
    coalmine.dev/judge.request-duration: mann-whitney alpha=0.01 tolerance=0.001 bounds=ignore
    coalmine.dev/judge.median: mann-whitney alpha=0.01 tolerance=0.001 bounds=ignore
    coalmine.dev/judge.slow: mann-whitney alpha=0.01 tolerance=0.001 bounds=ignore
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 1
    stepWeight: 5
    maxWeight: 50
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
      - {name: request-duration, thresholdRange: {max: 500}, interval: 1m}
      - {name: median, query: 'max(latency{app="{{ target }}", quantile="0.5"})', thresholdRange: {max: 500}, interval: 1m}
      - {name: slow, query: 'max(latency{app="{{ target }}", quantile="0.9"})', thresholdRange: {max: 500}, interval: 1m}
