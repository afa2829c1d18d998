# The first step is at 10s, and the metric has no value until 1m.
title: a metric without a count waits for its first value too
canary:
  provider: istio
  analysis: {interval: 10s, threshold: 2, stepWeights: [25, 50], metrics: [{name: orders, query: orders, thresholdRange: {min: 1}}]}
metrics:
  orders: {canary: {during: [{from: 0s, to: 1m, is: none}], otherwise: 5}, primary: 5}
runs:
  - name: default
    expect: {phase: Succeeded, never: {failedChecks: {above: 0}}}
  - name: without the rules
    comply: [counted-requests]
    expect: {phase: Failed}
