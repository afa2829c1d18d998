# The release fails while the primary has no pods, so users stay with it. Then the primary recovers.
life: v1
title: a failed version serves only as long as the primary cannot
timeline:
  - {at: 55s, deploy: v2}
  - {at: 75s, pods: {primary: down}}
  - {at: 75s, metrics: {request-success-rate: 10}}
  - {at: 5m, pods: {primary: up}}
until: 30m
expect:
  states:
    - {at: 4m, phase: Failed, canaryWeight: 100}
    - {at: 5m25s, canaryWeight: 0, statusWeight: 0, canaryPods: 0}
