# Production is down, and the next release window is days away.
title: "emergencies-first: the repair of a primary without pods does not wait for its window"
canary:
  provider: istio
  annotations: {coalmine.dev/window: "Fri 9-16"}
  analysis: {interval: 1m, threshold: 5, maxWeight: 50, stepWeight: 25}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 10m, pods: {primary: down}}
until: 15m
runs:
  - profile: flagger-1.44 # which has no windows
    expect: {phase: Succeeded}
  - profile: default
    expect: {states: [{at: 9m, phase: Waiting}], phase: Progressing, canaryWeight: 100}
