# One Service selects both sides, so the primary serves every request while the canary has no pod.
title: in a replica-based step, an evicted canary is no outage and fails no check
canary:
  provider: kubernetes
  annotations: {coalmine.dev/weight-by: pods, coalmine.dev/series: http_requests_total status=code}
  analysis:
    interval: 1m
    threshold: 1
    stepWeights: [20, 40, 60]
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
world: {replicas: 5}
model: {requests: 100}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 2m20s, pods: {canary: evicted}}
  - {at: 2m40s, pods: {canary: up}}
expect: {phase: Succeeded, checks: {request-success-rate: {fail: 0}}, never: {outage: true}}
