life: v1
title: ready pods of the primary stay in the Service during their minReadySeconds
until: 1500s
canary: {provider: kubernetes, progressDeadlineSeconds: 600, analysis: {interval: 30s, threshold: 3, stepWeights: [20, 50]}}
world: {replicas: 3, startup: 30s}
expect: {promoted: v4}
timeline:
- {at: 340s, deploy: v2}
- {at: 541s, pods: {primary: down}}
- {at: 561s, pods: {primary: up}}
- {at: 641s, deploy: v4}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {minReadySeconds: 10, strategy: {rollingUpdate: {maxSurge: 100%, maxUnavailable: 0}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/quick-revert: 24h}}}
