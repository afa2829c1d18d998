# says: CM204:16
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: shop, namespace: prod, annotations: {coalmine.dev/series: http_request_duration_seconds histogram=native}}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}
  service: {port: 80}
  analysis:
    interval: 10s
    threshold: 3
    maxWeight: 50
    stepWeight: 10
    metrics:
      - {name: request-success-rate, interval: 30s, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 1m, thresholdRange: {max: 500}}
