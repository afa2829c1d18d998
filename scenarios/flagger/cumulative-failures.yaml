# Failed checks add up over the whole rollout; good ones between them are not forgiven. Three blips far apart
# are as good as three failures in a row.
title: failed checks are never forgiven
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 3
    maxWeight: 50
    stepWeight: 5
    metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]
metrics: {request-success-rate: {checks: [98, 100, 100, 98, 100, 100, 98, 100]}}
expect:
  phase: Failed
  finished: 8m
  checks: {request-success-rate: {pass: 4, fail: 3}}
  events: [Rolling back podinfo.test failed checks threshold reached 3]
