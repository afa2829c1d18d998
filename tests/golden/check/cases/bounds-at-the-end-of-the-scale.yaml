# says: CM305:13 CM430:14 CM304:15 CM304:16
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: shop, namespace: prod, annotations: {coalmine.dev/judge.compared: mann-whitney, coalmine.dev/observe-only: observed}}
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 5
    stepWeight: 50
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 0, max: 99}}
      - {name: a, interval: 1m, templateRef: {name: errors}, thresholdRange: {min: 99, max: 100}}
      - {name: b, interval: 1m, templateRef: {name: errors}, thresholdRange: {min: 0}}
      - {name: c, interval: 1m, templateRef: {name: success}, thresholdRange: {min: 0}}
      - {name: d, interval: 1m, templateRef: {name: errors}, thresholdRange: {min: 0, max: 1}}
      - {name: e, interval: 1m, templateRef: {name: success}, thresholdRange: {min: 99, max: 100}}
      - {name: compared, interval: 1m, templateRef: {name: success}, thresholdRange: {min: 0}}
      - {name: observed, interval: 1m, templateRef: {name: errors}, thresholdRange: {min: 0}}
      - {name: f, interval: 1m, templateRef: {name: growth}, thresholdRange: {min: 0}}
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: success, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: '100 * sum(rate(a_total{app="{{ target }}", code!~"5.."}[1m])) / sum(rate(a_total{app="{{ target }}"}[1m]))'
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: errors, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: '100 * (sum(rate(a_total{app="{{ target }}", code=~"5.."}[1m])) or vector(0)) / sum(rate(a_total{app="{{ target }}"}[1m]))'
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: growth, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: 'sum(deriv(free_slots{app="{{ target }}"}[1m]))'
