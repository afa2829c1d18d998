# says: CM417:8
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: hides, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: |
    # client errors don't count
    sum(rate(a_total{path="/"}[{{ interval }}]))
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: harmless, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: |
    {{/* see #12 */}}
    sum(rate(a_total{path="/#top"}[{{ interval }}])) # the last line
    # and another
