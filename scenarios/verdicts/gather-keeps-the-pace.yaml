# The first four steps bring 3 + 6 + 9 + 12 requests. At 15 a minute, the other 270 take 18 minutes.
title: with gather, only the last check waits, for at most three times the number
canary:
  provider: istio
  annotations:
    coalmine.dev/judge.request-success-rate: threshold gather=100
  analysis:
    interval: 1m
    threshold: 3
    stepWeight: 10
    maxWeight: 50
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
model: {requests: 0.5}
expect:
  phase: Succeeded
  events: [{text: /weight 50/, at: 5m}, {text: /Copying/, at: 23m}]
  never: {event: /on few requests/}
