life: v1
title: empty answers wait while chance explains them, and then fail their checks
seed: 620248
canary: {provider: istio, progressDeadlineSeconds: 1200, analysis: {interval: 60s, threshold: 5, maxWeight: 20, stepWeight: 10}}
world: {replicas: 2, startup: 3s, traffic: 10}
metrics: {request-success-rate: {versions: {v2: none}}}
timeline:
- {at: 204131ms, deploy: v2}
until: 30m
# From 5m on, nine requests a minute miss the canary. 0.9 to the power of 132 is one in a million.
expect: {phase: Failed, states: [{at: 18m30s, failedChecks: 0}, {at: 23m30s, failedChecks: 4}, {at: 24m30s, phase: Failed}]}
