# A node is drained, and one of three pods of the new version is away. Half of the requests fail.
life: v1
title: a version that has lost one of its pods is judged like any other
world: {replicas: 3}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 75s, pods: {canary: 2}}
  - {at: 76s, metrics: {request-success-rate: 50}}
until: 1h
expect:
  promoted: v1
  states:
    - {at: 2m, canaryWeight: 0}
