# The tutorials give the latency a window of 30s. rate() needs two scrapes in it, and a count needs one.
title: "counted-requests: a scrape every 30 seconds rolls no good release back"
canary:
  provider: istio
  analysis: {interval: 1m, threshold: 3, maxWeight: 50, stepWeight: 10, metrics: [{name: request-duration, thresholdRange: {max: 500}, interval: 30s}]}
model: {requests: 100, scrape: 30s}
runs:
  - profile: flagger-1.44
    expect: {phase: Failed, promoted: v1}
  - profile: default
    expect: {phase: Succeeded, promoted: v2, never: {failedChecks: {above: 0}}}
