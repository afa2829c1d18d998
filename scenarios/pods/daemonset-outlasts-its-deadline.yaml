# 70 nodes get a pod of 10 seconds one at a time, which takes longer than the deadline of 10 minutes.
title: a DaemonSet that keeps getting new pods does not miss its deadline
canary:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: DaemonSet, name: podinfo}
  analysis: {interval: 1m, threshold: 5, stepWeights: [10, 50]}
world: {replicas: 70, startup: 10s, surge: 1}
timeline:
  - {at: 0s, deploy: v2}
until: 1h
runs:
  - profile: flagger-1.44
    expect: {phase: Failed}
  - profile: default
    expect: {phase: Succeeded, never: {phase: Failed}}
