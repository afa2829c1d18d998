# The autoscaler has shrunk the primary, and its pods need two minutes to return.
title: after a second deploy, traffic returns to the primary only when it has the pods
canary:
  provider: istio
  analysis: {interval: 5m, threshold: 5, stepWeights: [50, 60, 70], metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}
world: {startup: 2m, autoscaler: {min: 3, max: 30, podRps: 10, load: 90%, scaleDownAfter: 1m}}
model: {requests: 100}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 18m, deploy: v3}
until: 22m
expect:
  applied: v3
  capacity: 100%
  states: [{at: 20m5s, canaryWeight: 0}]
