life: v1
title: a push while the canary drains keeps its replicas
canary: {analysis: {interval: 1m, stepWeights: [50]}}
world: {replicas: 8, startup: 10s}
timeline:
  - {at: 150s, deploy: v2}
  - {at: 250s, command: abort}
  - {at: 251s, deploy: v3}
  - {at: 251s, scale: 12}
expect: {promoted: v3, primaryPods: 12}
