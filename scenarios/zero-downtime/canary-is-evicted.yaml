title: an eviction takes the users from the canary, and fails no check
canary:
  provider: istio
  analysis: {interval: 1m, threshold: 1, maxWeight: 50, stepWeight: 25}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 90s, pods: {canary: evicted}}
  - {at: 3m30s, pods: {canary: up}}
expect: {phase: Succeeded, weights: [25, 0, 25, 50, 0], never: {failedChecks: {above: 0}}}
