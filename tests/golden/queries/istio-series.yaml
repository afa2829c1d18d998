apiVersion: coalmine.dev/v1alpha1
kind: MetricSeries
metadata: {name: shop, namespace: shop}
spec:
  requests: 50
  latency: {p50: 40ms, p99: 200ms}
  series:
    - name: istio_requests_total
      labels: {reporter: [source, destination], destination_workload_namespace: [shop], destination_workload: [shop], response_code: []}
    - name: istio_request_duration_milliseconds_bucket
      labels: {reporter: [source, destination], destination_workload_namespace: [shop], destination_workload: [shop], response_code: [], le: [10, 50, 100, 250, 500, 1000, 2500, +Inf]}
