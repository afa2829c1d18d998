# No mesh: the Service selects as many pods of the new version as the step allows.
title: steps by pods catch a bad release without a mesh
canary:
  provider: kubernetes
  annotations: {coalmine.dev/weight-by: pods}
  analysis: {interval: 1m, threshold: 2, stepWeights: [5, 25, 50], metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]}
world: {replicas: 20}
metrics: {request-success-rate: 90}
timeline: [{at: 0s, deploy: v2}]
expect: {phase: Failed, canaryWeight: 0, states: [{at: 1m30s, canaryWeight: 5}, {at: 2m30s, canaryWeight: 5}]}
