life: v1
title: without the guard, an abort does not stop Kubernetes
canary: {provider: kubernetes, progressDeadlineSeconds: 120, analysis: {interval: 10s, threshold: 5, maxWeight: 40, stepWeight: 10}}
world: {replicas: 5, startup: 15s}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
- {at: 40358ms, deploy: v2}
- {at: 65371ms, guard: gone}
- {at: 90000ms, fail: update Canary, status: 500, times: 4}
- {at: 90000ms, request: 27, command: abort}
- {at: 106649ms, delete: ReplicaSet/primary}
expect: {promoted: v2, event: has rolled out without a verdict}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/step-lengths: 10=manual}}}
