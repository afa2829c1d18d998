# The first step is at 10s, and the first scrape with requests at 1m. Without the rules, every empty check fails.
title: the checks that waited for a scrape fail with a dead version
canary:
  provider: istio
  analysis: {interval: 10s, threshold: 6, maxWeight: 50, stepWeight: 10, metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]}
model: {requests: 100, scrape: 1m, versions: {v2: {errors: 100%}}}
expect:
  phase: Failed
  cause: request-success-rate
  events: [{text: /so the 4 checks that waited/, at: 1m}]
  finished: {before: 1m30s}
