clock: 2026-03-04T14:00:00Z
canary:
  provider: istio
  analysis:
    {interval: 1m, threshold: 2, maxWeight: 50, stepWeight: 10,
     metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}
metrics: {request-success-rate: {csv: export.csv, start: 1m}}
expect: {phase: Failed}
# export.csv
Zeit;Erfolg
04.03.2026 14:00;99,9
04.03.2026 14:01;93,0
04.03.2026 14:02;93,0
04.03.2026 14:03;93,0
