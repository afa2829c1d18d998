# Most rules are off, because they know versions only by their images and configs.
life: v1
title: a reverted version is analysed, also if its pods were restarted before the revert
canary: {provider: istio, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 4m50s, deploy: v2}
  - {at: 33m20s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {annotations: {kubectl.kubernetes.io/restartedAt: t1}}}}}}
  - {at: 51m05s, metrics: {request-success-rate: {versions: {v2: 50, default: 100}}}}
  - {at: 51m10s, deploy: v1}
  - {at: 51m15s, command: promote}
  - {at: 54m00s, deploy: v2}
until: 72m
rules: [no users on pods that do not exist]
expect: {phase: Failed, promoted: v1}
