life: v1
title: an abort stops the canary although the primary cannot be written
canary: {analysis: {interval: 1m, stepWeights: [50]}}
world: {replicas: 8}
timeline:
  - {at: 150s, deploy: v2}
  - {at: 365s, deploy: v3}
  - {at: 365s, scale: 3}
  - {at: 545s, fail: update Deployment/podinfo-primary, status: 403}
  - {at: 546s, command: abort}
expect: {phase: Failed, states: [{at: 544s, canaryPods: 3}, {at: 555s, canaryPods: 0}]}
