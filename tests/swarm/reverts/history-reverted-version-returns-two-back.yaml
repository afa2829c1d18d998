life: v1
title: a reverted version is analysed, also if the revert went back two versions
canary: {provider: istio, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 4m50s, deploy: v2}
  - {at: 33m20s, deploy: v3}
  - {at: 51m05s, metrics: {request-success-rate: {versions: {v3: 50, default: 100}}}}
  - {at: 51m10s, deploy: v1}
  - {at: 51m15s, command: promote}
  - {at: 54m00s, deploy: v3}
until: 72m
expect: {phase: Failed, promoted: v1}
