# R18: what is left out. No threshold means 1; a metric without interval looks back one minute, whatever the interval
# of the analysis: four minutes in five are never looked at.
title: defaults of an analysis
canary:
  provider: istio
  analysis:
    interval: 5m
    maxWeight: 50
    stepWeight: 25
    metrics: [{name: request-success-rate, thresholdRange: {min: 99}}]
metrics: {request-success-rate: {checks: [100, 98.9]}}
expect:
  phase: Failed
  finished: 15m
  checks: {request-success-rate: {pass: 1, fail: 1, window: 1m}}
  events: [Rolling back podinfo.test failed checks threshold reached 1]
