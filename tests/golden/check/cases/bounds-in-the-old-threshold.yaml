# says: CM430:13 CM014:14 CM319:15 CM304:16 CM014:17 CM319:18 CM014:20 CM319:21 CM430:22 CM319:24 CM014:26 CM304:26 CM014:27 CM014:29 CM307:29 CM014:31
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
      - name: a
        threshold: 99
        templateRef: {name: success}
      - name: b
        threshold: 5
        templateRef: {name: errors}
      - name: c
        threshold: 0.01
        templateRef: {name: errors}
      - name: d
        thresholdRange: {min: 0, max: 1}
        templateRef: {name: success}
      - name: e
        threshold: 5
        query: '(sum(rate(requests_total{app="{{ target }}", code=~"5.."}[1m])) or vector(0)) / sum(rate(requests_total{app="{{ target }}"}[1m]))'
      - name: request-duration
        threshold: 0.5
      - name: request-success-rate
        threshold: 99
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: success, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: '100 * sum(rate(requests_total{app="{{ target }}", code!~"5.."}[1m])) / sum(rate(requests_total{app="{{ target }}"}[1m]))'
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: errors, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: '(sum(rate(requests_total{app="{{ target }}", code=~"5.."}[1m])) or vector(0)) / sum(rate(requests_total{app="{{ target }}"}[1m]))'
