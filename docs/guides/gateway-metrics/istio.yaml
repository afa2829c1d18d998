# For the Gateway API with Istio. Gateways, waypoints and the callers' sidecars report this, so the application needs no sidecar.
# The percentage of requests that succeed.
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: istio-success-rate}
spec:
  provider: {type: prometheus, address: "http://prometheus.monitoring:9090"}
  query: |
    100 * (sum(rate(istio_requests_total{
      reporter=~"source|waypoint", destination_service_namespace="{{ namespace }}", destination_service_name="{{ service }}-canary",
      response_code!~"5..|0", grpc_response_status!~"2|4|12|13|14|15"}[{{ interval }}])) or vector(0))
    / sum(rate(istio_requests_total{
      reporter=~"source|waypoint", destination_service_namespace="{{ namespace }}", destination_service_name="{{ service }}-canary"}[{{ interval }}]))
---
# The 99th percentile of their duration, in milliseconds.
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: istio-duration}
spec:
  provider: {type: prometheus, address: "http://prometheus.monitoring:9090"}
  query: |
    histogram_quantile(0.99, sum by (le) (rate(istio_request_duration_milliseconds_bucket{
      reporter=~"source|waypoint", destination_service_namespace="{{ namespace }}", destination_service_name="{{ service }}-canary"}[{{ interval }}])))
