# The pod is evicted before its first scrape. The gate then holds the first step for 15 minutes.
title: a first step that a gate has held back still waits for its first value
canary:
  provider: istio
  analysis:
    interval: 10s
    threshold: 2
    stepWeights: [20, 50]
    metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]
    webhooks: [{name: gate, type: confirm-traffic-increase, url: "http://gate/"}]
model: {requests: 50, scrape: 60s, versions: {v2: {errors: 0}}}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 25s, pods: {canary: evicted}}
  - {at: 30s, close: gate}
  - {at: 55s, pods: {canary: up}}
  - {at: 16m25s, open: gate}
expect: {phase: Succeeded, never: {failedChecks: {above: 0}}}
