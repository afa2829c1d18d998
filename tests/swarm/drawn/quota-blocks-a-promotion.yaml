life: v1
title: the canary makes room if a quota blocks the update of the primary
until: 1500s
canary: {provider: istio, progressDeadlineSeconds: 600, analysis: {interval: 60s, threshold: 3, stepWeights: [20, 50]}}
world: {replicas: 3, startup: 5s}
expect: {phase: Succeeded, promoted: v2, never: {phase: Failed}}
timeline:
- {at: 370s, quota: 6}
- {at: 390s, deploy: v2}
- {at: 481s, pods: {canary: crash}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {minReadySeconds: 30}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
