life: v1
title: in place, the guard is gone for a while after a worker was rejected
seed: 9100006
canary: {service: null, provider: kubernetes, progressDeadlineSeconds: 540, analysis: {interval: 60s, threshold: 3, maxWeight: 40, stepWeight: 10}}
world: {replicas: 12, startup: 11s}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
- {at: 210992ms, deploy: v2}
- {at: 491964ms, guard: gone}
- {at: 507860ms, guard: back}
- {at: 566214ms, command: retry}
- {at: 610614ms, deploy: v21}
until: 2110s
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
