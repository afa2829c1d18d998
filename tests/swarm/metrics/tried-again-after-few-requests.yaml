life: v1
title: a release that ended with too few requests is tried again when they are back
canary: {provider: kubernetes, progressDeadlineSeconds: 60, analysis: {interval: 60s, threshold: 5, maxWeight: 40, stepWeight: 10}}
timeline:
- {at: 207830ms, deploy: v2}
- {at: 326419ms, metrics: {request-success-rate: {value: 100, requests: 18}}}
- {at: 613600ms, metrics: {request-success-rate: 10}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/judge.request-success-rate: threshold min-samples=100}}}
