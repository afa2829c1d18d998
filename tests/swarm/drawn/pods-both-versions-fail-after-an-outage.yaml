life: v1
title: by pods, both versions fail after an outage of the metric server
seed: 9100474
canary: {provider: kubernetes, progressDeadlineSeconds: 540, analysis: {interval: 10s, threshold: 1, iterations: 2}}
world: {replicas: 11, startup: 14s}
timeline:
- {at: 35387ms, deploy: v2}
- {at: 35387ms, scale: 15}
- {at: 35387ms, metrics: {request-success-rate: {error: starting}}}
- {at: 90730ms, metrics: {request-success-rate: {value: 0, requests: 95}}}
- {at: 1235387ms, metrics: {request-success-rate: 100}}
until: 2735s
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=30s if-primary-fails=pass}}}
