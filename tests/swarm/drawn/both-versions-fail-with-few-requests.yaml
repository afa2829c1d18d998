life: v1
title: both versions fail with few requests
seed: 5550201
canary: {provider: contour, progressDeadlineSeconds: 240, analysis: {interval: 10s, threshold: 2, maxWeight: 40, stepWeight: 10}}
world: {replicas: 3, startup: 13s}
timeline:
- {at: 31288ms, deploy: v2}
- {at: 51499ms, metrics: {request-success-rate: {value: 0, requests: 83}}}
until: 1551s
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=30s if-primary-fails=pass}}}
