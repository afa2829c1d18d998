apiVersion: coalmine.dev/v1alpha1
kind: MetricSeries
metadata: {name: shop, namespace: shop}
spec:
  requests: 50
  latency: {p50: 40ms, p99: 200ms}
  series:
    - name: nginx_ingress_controller_requests
      labels: {namespace: [shop], ingress: [shop], status: []}
    - name: nginx_ingress_controller_request_duration_seconds_bucket
      labels: {namespace: [shop], ingress: [shop], status: [], le: [0.01, 0.05, 0.1, 0.25, 0.5, 1, 2.5, +Inf]}
