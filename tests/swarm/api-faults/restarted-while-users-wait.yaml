# Production has lost a pod for good, so a rollback waits a minute for it. The operator keeps restarting.
life: v1
title: a restart does not make users wait for pods once more
world: {replicas: 4}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 55s, pods: {primary: 3}}
  - {at: 55s, metrics: {request-success-rate: 10}}
  - {at: 100s, restart: true}
  - {at: 140s, restart: true}
expect:
  states: [{at: 125s, canaryWeight: 20}, {at: 131s, canaryWeight: 0}, {at: 136s, phase: Failed}]
