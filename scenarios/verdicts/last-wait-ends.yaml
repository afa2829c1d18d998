# The first step is at 1m, so the wait ends at 16m, although the traffic has ended before.
title: after 15 minutes, few good requests are enough
canary:
  provider: istio
  progressDeadlineSeconds: 60
  analysis: {interval: 1m, threshold: 1, maxWeight: 50, stepWeight: 10, metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]}
model: {requests: {0s: 0.5, 7m: 0}}
timeline: [{at: 0s, deploy: v2}, {at: 9m30s, restart: true}]
expect:
  phase: Succeeded
  events: [{text: /on few requests/, count: 1}]
  states: [{at: 15m30s, phase: Progressing, canaryWeight: 50}, {at: 17m30s, canaryWeight: 0}]
  never: {event: /has waited/}
