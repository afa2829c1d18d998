# The errors end 10 seconds after the first step. A window of 1m would show them to six checks.
title: a failed check uses its requests up, and the next step needs a whole window
canary:
  provider: istio
  analysis: {interval: 10s, threshold: 3, maxWeight: 50, stepWeight: 10, metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]}
model: {requests: 1000, scrape: 5s, versions: {v2: {warmup: {for: 20s, errors: 50%}}}}
runs:
  - name: default
    expect:
      phase: Succeeded
      never: {failedChecks: {above: 1}}
      events: [{text: /Halt/, at: 20s}, {text: /weight 20/, at: 1m20s}]
  - name: without the rules
    comply: [counted-requests]
    expect: {phase: Failed}
