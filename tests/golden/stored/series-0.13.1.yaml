# For `coalmine test`; do not apply it. Refresh it with `coalmine init --save-series`.
apiVersion: coalmine.dev/v1alpha1
kind: MetricSeries
metadata:
  name: cart
  namespace: shop
  annotations: {config.kubernetes.io/local-config: "true"}
spec:
  requests: 8.00 # a second
  latency: {p50: 18ms, p90: 41ms, p95: 47ms, p99: 84ms, mean: 19ms}
  series: # an empty list allows any value
    - name: http_request_duration_seconds_bucket
      labels:
        le: ["0.005", "0.01", "0.025", "0.05", "0.1", "0.25", "0.5", "1", "2.5", "5", "10", "+Inf"]
        namespace: ["shop"]
        path: ["/"]
        pod: []
    - name: http_request_duration_seconds_count
      labels:
        namespace: ["shop"]
        path: ["/"]
        pod: []
    - name: http_request_duration_seconds_sum
      labels:
        namespace: ["shop"]
        path: ["/"]
        pod: []
    - name: http_requests_total
      labels:
        code: []
        namespace: ["shop"]
        path: ["/"]
        pod: []
