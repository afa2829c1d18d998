apiVersion: coalmine.dev/v1alpha1
kind: MetricSeries
metadata: {name: rows}
spec:
  series: [name, {labels: [le]}]
  week:
    columns: [start, requests, errors, mean, 100ms, 1s]
    rows:
      - []
      - {start: 2026-03-02T00:00:00Z}
      - [2026-03-02, -1]
      - [[], {}, null, [], {}, null]
      - [2026-03-02T00:00:00Z, 1, 2, 3, 99%, no data]
      - [2026-03-02T00:00:00Z, 1, 0%, 1ms, 99%, 98%]
    end: 2027-03-02T00:00:00Z
---
apiVersion: coalmine.dev/v1alpha1
kind: MetricSeries
metadata: {name: columns}
spec: {series: [], week: {columns: [start, requests, errors, p99, [], 1s, 1s, 0s], rows: [], end: {}}}
---
apiVersion: coalmine.dev/v1alpha1
kind: MetricSeries
metadata: {name: cut-short}
spec: {series: [], week: {columns: [start], rows: null}}
