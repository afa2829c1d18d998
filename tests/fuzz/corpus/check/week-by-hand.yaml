apiVersion: coalmine.dev/v1alpha1
kind: MetricSeries
metadata: {name: cart, namespace: shop}
spec:
  requests: 200
  errors: 0.1%
  series: [{name: d_seconds_bucket, labels: {le: ["0.3", +Inf]}}]
  week:
    columns: [start, requests, errors, mean, 0.3s, 1s]
    rows:
      - [2026-03-02T00:00:00+05:30, 200, 0.001, 40ms, 90%, 99%]
      - ["2026-03-02T00:00:00.5Z", 0]
      - [2026-03-03T00:00:00Z, no data]
      - [2026-03-04T00:00:00Z, 1e-5, 100%, no data, no data, no data]
      - [2026-03-05T00:00:00Z, 0, no data, no data, no data, no data]
    end: 2026-03-09T00:00:00Z
