# The check at 2m fails. The next hour brings 180 of the 200 requests that the last check wants.
title: after errors have failed a check, the last check waits for an hour
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [50]
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
model: {requests: {0s: 1, 2m: 0.1}, versions: {v2: {warmup: {for: 2m, errors: 90%}}}}
expect:
  phase: Succeeded
  events: [{text: /Halt .* success rate/, at: 2m}, {text: /on few requests/, at: 1h2m}]
