life: v1
title: a rollback does not wait for minReadySeconds
canary: {provider: kubernetes, progressDeadlineSeconds: 60, analysis: {interval: 20s, threshold: 2, maxWeight: 50, stepWeight: 10}}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
- {at: 65231ms, deploy: v2}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {minReadySeconds: 34}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/step-lengths: 10=60s}}}
