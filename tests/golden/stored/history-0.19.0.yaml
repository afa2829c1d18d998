apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: web
  namespace: shop
  annotations: {coalmine.dev/series: http_requests_total duration=took_seconds}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80}
  analysis: {interval: 1m, threshold: 3, stepWeights: [20, 25, 30, 35, 40, 45, 50], metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}, {name: request-duration, interval: 1m, thresholdRange: {max: 500}}]}
