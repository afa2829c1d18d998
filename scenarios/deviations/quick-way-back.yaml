# The pods of v2 replace those of the primary when the target goes back to v1. Flagger finishes that
# update, and then analyses v1.
title: "quick-way-back: a revert turns the promotion back"
canary:
  provider: istio
  analysis: {interval: 1m, threshold: 5, stepWeights: [10, 50]}
world: {replicas: 4, startup: 40s}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 3m10s, deploy: v1}
runs:
  - profile: flagger-1.44
    expect: {promoted: v1, finished: 11m, states: [{at: 6m30s, promoted: v2}]}
  - profile: default
    expect:
      promoted: v1
      weights: [10, 50, 0]
      events: [{text: /Turning back/, at: 3m11s}]
      finished: 5m11s
