# Production has lost a pod for good, so a rollback waits a minute for it. The operator keeps restarting.
life: v1
title: a restart does not make users wait for pods once more
world: {replicas: 4}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 55s, pods: {primary: 3}}
  - {at: 55s, metrics: {request-success-rate: 10}}
  - {at: 110s, restart: true}
  - {at: 150s, restart: true}
expect:
  states: [{at: 135s, canaryWeight: 20}, {at: 141s, canaryWeight: 0}, {at: 146s, phase: Failed}]
