# says: CM319:34 CM319:35 CM319:36
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: share, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: sum(rate(http_total{app="shop", code!~"5.."}[1m])) / sum(rate(http_total{app="shop"}[1m]))
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: percent, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: 100 * sum(rate(http_total{app="shop", code!~"5.."}[1m])) / sum(rate(http_total{app="shop"}[1m]))
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: errors, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: (sum(rate(http_total{app="shop", code=~"5.."}[1m])) or vector(0)) / sum(rate(http_total{app="shop"}[1m]))
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: shop, namespace: prod}
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 5
    stepWeight: 50
    metrics:
      - {name: a, interval: 1m, templateRef: {name: share}, thresholdRange: {min: 0.99}}
      - {name: b, interval: 1m, templateRef: {name: percent}, thresholdRange: {min: 99}}
      - {name: c, interval: 1m, templateRef: {name: errors}, thresholdRange: {max: 0.01}}
