# For the Gateway API with Contour. Prometheus must scrape Contour's Envoy pods.
# The percentage of requests that succeed.
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: contour-success-rate}
spec:
  provider: {type: prometheus, address: "http://prometheus.monitoring:9090"}
  query: |
    100 * (sum(rate(envoy_cluster_upstream_rq{
      envoy_cluster_name=~"{{ namespace }}_{{ service }}-canary_[0-9a-zA-Z-]+",
      envoy_response_code!~"5.."}[{{ interval }}])) or vector(0))
    / sum(rate(envoy_cluster_upstream_rq{
      envoy_cluster_name=~"{{ namespace }}_{{ service }}-canary_[0-9a-zA-Z-]+"}[{{ interval }}]))
---
# The 99th percentile of their duration, in milliseconds.
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: contour-duration}
spec:
  provider: {type: prometheus, address: "http://prometheus.monitoring:9090"}
  query: |
    histogram_quantile(0.99, sum by (le) (rate(envoy_cluster_upstream_rq_time_bucket{
      envoy_cluster_name=~"{{ namespace }}_{{ service }}-canary_[0-9a-zA-Z-]+"}[{{ interval }}])))
