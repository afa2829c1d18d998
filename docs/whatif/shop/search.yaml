apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: search
  namespace: prod
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: search}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 5
    maxWeight: 50
    stepWeight: 10
    metrics:
      - name: errors
        templateRef: {name: search-errors}
        interval: 1m
        thresholdRange:
          max: 3
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata:
  name: search-errors
  namespace: prod
spec:
  provider: {type: prometheus, address: "http://prometheus.monitoring:9090"}
  query: |
    100 * (sum(rate(http_requests_total{pod=~"{{ target }}-.*", code=~"5.."}[{{ interval }}])) or vector(0))
      / sum(rate(http_requests_total{pod=~"{{ target }}-.*"}[{{ interval }}]))
