# With strategy Recreate, the primary has no pods for 40 seconds, and this provider cannot move its users.
title: without routes, a primary that is recreated is an outage
canary:
  provider: kubernetes
  analysis: {interval: 1m, threshold: 5, iterations: 2}
world: {replicas: 4, startup: 40s, deployment: {strategy: Recreate}}
timeline:
  - {at: 0s, deploy: v2}
expect:
  phase: Succeeded
  outage: 40s
