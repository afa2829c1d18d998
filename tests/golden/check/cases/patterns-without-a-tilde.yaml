# says: CM415:7 CM415:14 CM415:21
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: a, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: sum(queue_length{status!="5.*"})
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: b, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: sum(queue_length{pod="{{ target }}-[0-9a-z]+-[0-9a-z]+"})
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: c, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: sum(queue_length{code="200|204"})
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: d, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: sum(queue_length{le="0.5", version="1.2.3", route="/api/.*", cluster_name="outbound|80||shop"})
