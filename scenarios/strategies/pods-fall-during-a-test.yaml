# The first check begins at 2m, and its test runs for two minutes.
title: users leave pods that fall while a test runs
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 2
    stepWeights: [20, 50]
    webhooks: [{name: load, type: rollout, url: "http://tester/", timeout: 5m}]
hooks: {load: {status: 200, takes: 2m}}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 2m10s, pods: {canary: down}}
runs:
  - profile: flagger-1.44
    expect: {states: [{at: 2m11s, canaryWeight: 20}]}
  - profile: default
    expect: {states: [{at: 2m9s, canaryWeight: 20}, {at: 2m11s, canaryWeight: 0}]}
