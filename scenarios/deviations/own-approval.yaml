# The gate closes during the analysis of v2, and then v3 is deployed. Flagger does not ask again.
title: "own-approval: a second deploy waits for confirm-rollout"
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 5
    stepWeights: [10, 50]
    webhooks: [{name: board, type: confirm-rollout, url: "http://board.test/"}]
timeline:
  - {at: 0s, deploy: v2}
  - {at: 90s, close: board}
  - {at: 90s, deploy: v3}
  - {at: 20m, open: board}
runs:
  - profile: flagger-1.44
    expect: {states: [{at: 19m, promoted: v3}]}
  - profile: default
    expect:
      promoted: v3
      states: [{at: 19m, promoted: v1, phase: Waiting, canaryWeight: 0}]
