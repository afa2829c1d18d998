# says: CM430:18 CM319:20
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: shop
  namespace: prod
  annotations: {coalmine.dev/judge.both: mann-whitney, coalmine.dev/judge.least: mann-whitney}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 2
    maxWeight: 80
    stepWeight: 5
    metrics:
      - {name: both, templateRef: {name: success}, thresholdRange: {min: 99, max: 100}, interval: 1m}
      - {name: least, templateRef: {name: success}, thresholdRange: {min: 99}, interval: 1m}
      - {name: unjudged, templateRef: {name: success}, thresholdRange: {min: 99, max: 100}, interval: 1m}
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: success, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: 100 * sum(rate(http_requests_total{app="{{ target }}", code!~"5.."}[1m])) / sum(rate(http_requests_total{app="{{ target }}"}[1m]))
