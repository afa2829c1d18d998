title: a primary that lacks one pod keeps serving while the promotion replaces its pods
canary:
  provider: istio
  analysis: {interval: 1m, threshold: 3, stepWeights: [20, 40], primaryReadyThreshold: 75}
world: {replicas: 5}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 2m30s, pods: {primary: short}}
until: 40m
expect: {phase: Succeeded, promoted: v2, never: {outage: true}}
