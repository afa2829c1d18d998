# The primary has the new version, but the cluster has no room for one of its pods.
title: "waits-end: one missing pod of the primary does not hold up the end of a promotion"
canary:
  provider: istio
  analysis: {interval: 1m, threshold: 5, maxWeight: 50, stepWeight: 50}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 2m30s, pods: {primary: growing}}
until: 1h
runs:
  - profile: flagger-1.44
    expect: {phase: Promoting, canaryWeight: 50}
  - profile: default
    expect: {phase: Succeeded, canaryWeight: 0}
