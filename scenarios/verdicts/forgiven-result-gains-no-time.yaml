# The errors of the first minute are forgiven at 2m. Both metrics still stop waiting at 16m.
title: a forgiven result does not start the wait again
canary:
  provider: istio
  annotations:
    coalmine.dev/judge.request-success-rate: consecutive k=2
  analysis:
    interval: 1m
    threshold: 1
    stepWeights: [50]
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
      - {name: request-duration, thresholdRange: {max: 500}, interval: 1m}
model: {requests: {0s: 1, 2m: 0.1}, versions: {v2: {warmup: {for: 2m, errors: 90%}}}}
expect: {phase: Succeeded, events: [{text: /Copying/, at: 16m}], never: {failedChecks: {above: 0}}}
