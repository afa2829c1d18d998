# The primary has room for three of its four pods, so its update never ends, and v2 stays on the canary.
life: v1
title: a push takes the users from a canary that stands in after a failed promotion
world: {replicas: 4}
canary: {progressDeadlineSeconds: 60, analysis: {interval: 1m, stepWeights: [20]}}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 6m30s, pods: {primary: 3}}
  - {at: 30m10s, deploy: v3}
  - {at: 31m30s, pods: {primary: up}}
until: 1h
expect:
  promoted: v3
  states:
    - {at: 30m, phase: Failed, canaryWeight: 100}
    - {at: 30m12s, canaryWeight: {below: 26}} # those who fit leave at once
    - {at: 31m15s, canaryWeight: 0}
