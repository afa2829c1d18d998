# A config fails, and is changed back. Flagger compares it with the failed one, and releases what the primary already runs.
title: a config that is changed back starts no release
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 1
    stepWeights: [10, 20, 30]
    metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]
world: {configs: a}
timeline:
  - {at: 0s, config: b}
  - {at: 10m, config: a}
metrics:
  request-success-rate: [50, 100]
runs:
  - profile: flagger-1.44
    expect: {phase: Succeeded, rollouts: 2}
  - profile: default
    expect: {phase: Failed, rollouts: 1}
