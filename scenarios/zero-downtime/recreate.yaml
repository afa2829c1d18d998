# With strategy Recreate, the primary has no pods for 40 seconds. All users move to the canary before that.
title: users leave a primary that is recreated
canary:
  provider: istio
  analysis: {interval: 1m, threshold: 5, maxWeight: 50, stepWeight: 25}
world: {replicas: 4, startup: 40s, deployment: {strategy: Recreate}}
timeline:
  - {at: 0s, deploy: v2}
expect:
  phase: Succeeded
  outage: 0s
  weights: [25, 50, 100, 0]
