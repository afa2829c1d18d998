# The stored stage says that the watch has had its users. So the operator knows that somebody took them away.
title: "release-record: a watch that has lost its users earns them again by steps"
canary:
  provider: istio
  annotations: {coalmine.dev/watch: 10m}
  analysis: {interval: 1m, threshold: 5, maxWeight: 50, stepWeight: 25}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 5m30s, routes: {primary: 100, canary: 0}}
runs:
  - profile: flagger-1.44 # which has no watch
    expect: {phase: Succeeded, weights: [25, 50, 0]}
  - profile: default
    expect: {phase: Succeeded, weights: [25, 50, 100, 0, 25, 50, 100, 0]}
