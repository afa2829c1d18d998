# Flagger stops the target at once, and the requests meet no pod until the primary has started.
title: an installation waits for the primary's first pod, even with a primaryReadyThreshold of 0
canary:
  provider: istio
  analysis: {interval: 10s, threshold: 5, maxWeight: 50, stepWeight: 25, primaryReadyThreshold: 0}
world: {start: new, replicas: 4, startup: 40s}
timeline: []
until: 2m
runs:
  - profile: flagger-1.44
    expect: {phase: Initialized, outage: 40s}
  - profile: default
    expect: {phase: Initialized, outage: 0s}
