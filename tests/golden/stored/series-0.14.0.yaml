# For `coalmine test`; do not apply it. Refresh it with `coalmine init --save-series`.
apiVersion: coalmine.dev/v1alpha1
kind: MetricSeries
metadata:
  name: quiet
  namespace: shop
  annotations: {config.kubernetes.io/local-config: "true"}
spec:
  requests: 80 # a second, by day
  requestsAtNight: 3.94
  errors: 0.39%
  latency: {p50: 42ms, p90: 94ms, p95: 130ms, p99: 228ms, mean: 48ms}
  series: # an empty list allows any value
    - name: http_request_duration_seconds_bucket
      labels:
        le: ["0.025", "0.05", "0.1", "0.25", "0.5", "1", "2.5", "5", "+Inf"]
        namespace: ["shop"]
        pod: []
    - name: http_request_duration_seconds_count
      labels:
        namespace: ["shop"]
        pod: []
    - name: http_request_duration_seconds_sum
      labels:
        namespace: ["shop"]
        pod: []
    - name: http_requests_total
      labels:
        code: []
        namespace: ["shop"]
        pod: []
