apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: error-rate, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus.test:9090"}
  query: sum(rate(errors_total{app="{{ target }}"}[1m]))
