# Only a primary with users can tell a lull from a version that hangs, so the steps begin again once.
title: a second silence in the watch fails the release
canary:
  annotations: {coalmine.dev/watch: 20m}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [20, 50]
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
model: {requests: {0s: 10, 10m: 0, 13m: 10, 20m: 0, 23m: 10}}
expect: {phase: Failed}
