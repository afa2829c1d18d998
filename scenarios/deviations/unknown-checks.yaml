# Nobody uses the service for eight minutes, so neither version has a success rate.
title: "unknown-checks: a quiet spell does not roll a good release back"
canary:
  provider: istio
  analysis: {interval: 1m, threshold: 3, maxWeight: 50, stepWeight: 10, metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]}
model: {requests: {0s: 100, 2m: 0, 10m: 100}}
runs:
  - profile: flagger-1.44
    expect: {phase: Failed, promoted: v1}
  - profile: default
    expect: {phase: Succeeded, promoted: v2, never: {failedChecks: {above: 0}}}
