# says: CM304:7 CM304:14
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: success, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: '100 * sum(rate(a_total{app="{{ target }}", code!~"5*"}[1m])) / sum(rate(a_total{app="{{ target }}"}[1m]))'
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: errors, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: '100 * (sum(rate(a_total{app="{{ target }}", code=~"4*|5*"}[1m])) or vector(0)) / sum(rate(a_total{app="{{ target }}"}[1m]))'
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: pattern, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: '100 * sum(rate(a_total{app="{{ target }}", code!~"5.*"}[1m])) / sum(rate(a_total{app="{{ target }}"}[1m]))'
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: both, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: '100 * sum(rate(a_total{app="{{ target }}", code!~"5*|5.."}[1m])) / sum(rate(a_total{app="{{ target }}"}[1m]))'
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: class, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: '100 * sum(rate(a_total{app="{{ target }}", status_class!~"5*"}[1m])) / sum(rate(a_total{app="{{ target }}"}[1m]))'
