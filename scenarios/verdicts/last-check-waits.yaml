# At 0.5 req/s, the steps send 3 + 6 + 9 + 12 + 15 = 45 requests by 6m. At 15 a minute, the hundredth comes before 10m.
title: only the last check waits for 100 requests
canary:
  provider: istio
  analysis: {interval: 1m, threshold: 5, maxWeight: 50, stepWeight: 10, metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]}
model: {requests: 0.5}
runs:
  - name: default
    expect:
      phase: Succeeded
      states: [{at: 5m30s, canaryWeight: 50}]
      events: [{text: /Copying/, at: 10m}]
      never: {event: /on few requests/}
  - name: without the rules
    comply: [counted-requests]
    expect: {phase: Succeeded, events: [{text: /Copying/, at: 6m}]}
