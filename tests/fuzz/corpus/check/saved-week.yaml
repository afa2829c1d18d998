# For `coalmine test`; do not apply it. Refresh it with `coalmine init --save-series`.
apiVersion: coalmine.dev/v1alpha1
kind: MetricSeries
metadata:
  name: bursty
  namespace: shop
  annotations: {config.kubernetes.io/local-config: "true"}
spec:
  requests: 150 # a second
  errors: 0.13%
  latency: {p21.5: 25ms, p50: 42ms, p64.6: 50ms, p90: 93ms, p93.8: 100ms, p95: 130ms, p99: 228ms, p99.89: 250ms, p99.999: 500ms, p100: 1000ms, mean: 48ms}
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
  week:
    # A row lasts until the next one. Under each time is the share of requests that took at most that long.
    end: 2027-01-02T00:50:00Z
    columns:
        [start               , requests,   errors,     mean,     25ms,     50ms,    100ms,    250ms,    500ms,   1000ms,   2500ms]
    rows:
      - [2026-12-26T00:50:00Z,      149,  0.0626%,   47.8ms,    21.2%,    64.6%,   93.78%,   99.89%,  99.997%,     100%,     100%]
      - [2026-12-26T01:00:00Z,      150,  0.0504%,   47.8ms,    21.3%,    64.5%,   93.78%,  99.901%,  99.998%,     100%,     100%]
      - [2026-12-26T02:00:00Z,      149,  0.0483%,   47.8ms,    21.6%,    64.6%,   93.84%,   99.89%,  99.998%,     100%,     100%]
      - [2026-12-26T02:15:00Z,      150,    3.07%,   47.8ms,    21.2%,    64.5%,   93.78%,  99.903%,     100%,     100%,     100%]
      - [2026-12-26T02:18:00Z,      150,  0.0514%,   47.8ms,    21.5%,    64.7%,   93.79%,   99.89%,  99.999%,     100%,     100%]
      - [2026-12-26T03:00:00Z,      150,  0.0466%,   47.8ms,    21.5%,    64.5%,   93.77%,   99.89%,  99.999%,     100%,     100%]
      - [2026-12-26T04:00:00Z,      151,  0.0619%,   47.8ms,    21.6%,    64.7%,   93.84%,   99.88%,     100%,     100%,     100%]
      - [2026-12-26T04:05:00Z,      150,    3.11%,   47.8ms,    21.4%,    64.2%,   93.68%,  99.936%,  99.997%,     100%,     100%]
      - [2026-12-26T04:08:00Z,      150,  0.0529%,   47.8ms,    21.6%,    64.6%,   93.74%,   99.89%,  99.999%,     100%,     100%]
      - [2026-12-26T05:00:00Z,      150,  0.0456%,   47.8ms,    21.6%,    64.5%,   93.79%,   99.89%,  99.999%,     100%,     100%]
      - [2026-12-26T05:38:00Z,      150,    2.93%,   47.8ms,    21.4%,    64.2%,   93.62%,   99.89%,  99.999%,     100%,     100%]
      - [2026-12-26T05:41:00Z,      151,  0.0455%,   47.8ms,    21.5%,    64.4%,   93.78%,    99.9%,  99.998%,     100%,     100%]
      - [2026-12-26T06:00:00Z,      150,  0.0508%,   47.8ms,    21.5%,    64.7%,   93.86%,   99.89%,  99.999%,     100%,     100%]
      - [2026-12-26T07:00:00Z,      150,  0.0495%,   47.8ms,    21.5%,    64.4%,   93.78%,  99.902%,  99.998%,     100%,     100%]
