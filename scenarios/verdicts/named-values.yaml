# 98% of the six requests of a window would be less than one error.
title: values that a scenario names are judged by the plain bounds
canary:
  provider: istio
  analysis: {interval: 1m, threshold: 2, maxWeight: 50, stepWeight: 10, metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]}
model: {requests: 1}
metrics: {request-success-rate: 98}
expect: {phase: Failed, maxWeight: 10}
