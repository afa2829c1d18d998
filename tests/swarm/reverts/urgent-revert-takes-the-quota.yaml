life: v1
title: a quick revert ends although the quota has no room for two full sets of pods
canary: {provider: istio, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}, autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}}
world: {replicas: 8, startup: 2m, load: 6}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 29m50s, quota: 14}
  - {at: 30m0s, load: 8}
  - {at: 40m10s, deploy: v1}
until: 120m0s
expect: {phase: Succeeded, promoted: v1, never: {phase: Failed}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 20}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
