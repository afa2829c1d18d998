life: v1
title: both versions fail with few requests, and another one is deployed
seed: 5550093
canary: {provider: contour, progressDeadlineSeconds: 600, analysis: {interval: 10s, threshold: 2, iterations: 2}}
world: {replicas: 1, startup: 3s}
timeline:
- {at: 32286ms, deploy: v2}
- {at: 42247ms, metrics: {request-success-rate: {value: 0, requests: 89}}}
- {at: 366585ms, deploy: v4}
until: 1866s
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=30s if-primary-fails=pass}}}
