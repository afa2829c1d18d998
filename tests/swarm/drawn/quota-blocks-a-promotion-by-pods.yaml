life: v1
title: after promote in a bake time, the canary makes room for the primary
until: 1200s
canary: {provider: kubernetes, progressDeadlineSeconds: 600, analysis: {interval: 30s, threshold: 3, stepWeights: [20, 50]}}
world: {replicas: 2, startup: 30s}
expect: {phase: Succeeded, promoted: v2, never: {phase: Failed}}
timeline:
- {at: 300s, quota: 4}
- {at: 320s, deploy: v2}
- {at: 499s, command: promote}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/watch: 5m, coalmine.dev/quick-revert: 24h}}}
