# Production has lost a pod for good. Users wait for it when the route is corrected, and not again at the rollback.
life: v1
title: users do not wait twice for pods that never came
world: {replicas: 3}
metrics: {request-success-rate: 10}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 55s, pods: {primary: 2}}
  - {at: 56s, routes: {primary: 30, canary: 70}}
expect:
  states: [{at: 110s, canaryWeight: 34}, {at: 140s, canaryWeight: 0}, {at: 145s, phase: Failed}]
