# For the Gateway API with Traefik. If your Prometheus calls the label exported_service, write that for service.
# The percentage of requests that succeed.
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: traefik-success-rate}
spec:
  provider: {type: prometheus, address: "http://prometheus.monitoring:9090"}
  query: |
    100 * (sum(rate(traefik_service_request_duration_seconds_count{
      service=~"(.*-svc-)?{{ namespace }}-{{ service }}-canary-(http-|grpc-)?[0-9]+(-grpc)?@kubernetesgateway",
      code!~"5..|4|12|13|14|15"}[{{ interval }}])) or vector(0))
    / sum(rate(traefik_service_request_duration_seconds_count{
      service=~"(.*-svc-)?{{ namespace }}-{{ service }}-canary-(http-|grpc-)?[0-9]+(-grpc)?@kubernetesgateway"}[{{ interval }}]))
---
# The 99th percentile of their duration, in milliseconds.
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: traefik-duration}
spec:
  provider: {type: prometheus, address: "http://prometheus.monitoring:9090"}
  query: |
    1000 * histogram_quantile(0.99, sum by (le) (rate(traefik_service_request_duration_seconds_bucket{
      service=~"(.*-svc-)?{{ namespace }}-{{ service }}-canary-(http-|grpc-)?[0-9]+(-grpc)?@kubernetesgateway"}[{{ interval }}])))
