clock: 2026-03-04T14:00:00Z
canary:
  provider: istio
  analysis:
    {interval: 1m, threshold: 2, maxWeight: 50, stepWeight: 10,
     metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}
metrics: {request-success-rate: {csv: export.csv, name: Success rate}}
expect: {phase: Failed}
# export.csv
"Time","Success rate","Latency"
2026-03-04 14:00:00,99.9%,120 ms
2026-03-04 14:01:00,99.9%,118 ms
2026-03-04 14:02:00,93%,1.2 s
2026-03-04 14:03:00,93%,1.1 s
2026-03-04 14:04:00,,
2026-03-04 14:05:00,99.9%,121 ms
