life: v1
title: behind a router, a fix that replaces a promotion is promoted after one pod start
canary: {provider: istio, analysis: {interval: 1m, threshold: 3, stepWeights: [25, 50]}}
world: {replicas: 4, startup: 90s}
timeline:
  - {at: 3m50s, deploy: v2}
  - {at: 8m10s, deploy: v3}
  - {at: 8m14s, command: promote}
until: 16m
expect: {phase: Succeeded, outage: 0s, states: [{at: 8m5s, phase: Promoting}, {at: 10m5s, promoted: v3}]}
