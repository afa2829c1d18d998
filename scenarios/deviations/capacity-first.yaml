# Pods take longer to start than an interval, and the primary is idle during the watch.
title: "capacity-first: steps and the return after a watch wait for their pods"
canary:
  annotations: {coalmine.dev/watch: 10m}
  analysis: {interval: 1m, threshold: 5, maxWeight: 50, stepWeight: 10, metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]}
world: {autoscaler: {min: 2, max: 30, podRps: 20}, startup: 150s}
model: {requests: 250}
timeline: [{at: 1h, deploy: v2}]
until: 3h
expect: {phase: Succeeded, promoted: v2}
runs:
  - profile: flagger-1.44
    expect: {states: [{at: 1h7m1s, canaryWeight: 50}]}
  - profile: default
    expect: {capacity: 100%, states: [{at: 1h5m1s, canaryWeight: 10}]}
