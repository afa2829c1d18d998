life: v1
title: a formerly stable pod waits for its successor, although its version is deployed again
canary: {provider: kubernetes, progressDeadlineSeconds: 600, analysis: {interval: 10s, threshold: 1, maxWeight: 50, stepWeight: 10}}
world: {replicas: 8, startup: 5s}
timeline:
- {at: 36239ms, deploy: v2}
- {at: 70716ms, pods: {primary: 7}}
- {at: 116775ms, fail: create Event, status: 429, retryAfter: 60s, for: 20m}
- {at: 116775ms, metrics: {request-success-rate: 10}}
- {at: 455134ms, undo: canary}
- {at: 485610ms, deploy: v2}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
