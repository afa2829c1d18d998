# says: CM409:7 CM409:14
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: linkerd, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: sum(rate(response_total{classification="failure"}[1m])) / sum(rate(response_total[1m]))
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: grpc, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: sum(rate(istio_requests_total{grpc_response_status=~"2|13|14"}[1m])) / sum(rate(istio_requests_total[1m]))
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: gauge, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: sum(node_systemd_unit_state{state="failed"})
