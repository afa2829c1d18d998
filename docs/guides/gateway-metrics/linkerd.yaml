# For the Gateway API with Linkerd. The proxies of the new version's pods report this.
# Every GET of a probe's path and the proxy's own port are left out. Scrapes of the application cannot be told from requests.
# The percentage of requests that succeed.
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: linkerd-success-rate}
spec:
  provider: {type: prometheus, address: "http://prometheus.monitoring:9090"}
  query: |
    100 * (sum(rate(response_total{
      namespace="{{ namespace }}", deployment="{{ target }}", direction="inbound", route_name!="probe", target_port!="4191",
      classification="success"}[{{ interval }}])) or vector(0))
    / sum(rate(response_total{
      namespace="{{ namespace }}", deployment="{{ target }}", direction="inbound", route_name!="probe", target_port!="4191"}[{{ interval }}]))
---
# The 99th percentile of their duration, in milliseconds.
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: linkerd-duration}
spec:
  provider: {type: prometheus, address: "http://prometheus.monitoring:9090"}
  query: |
    histogram_quantile(0.99, sum by (le) (rate(response_latency_ms_bucket{
      namespace="{{ namespace }}", deployment="{{ target }}", direction="inbound", route_name!="probe", target_port!="4191"}[{{ interval }}])))
