life: v1
title: k-of-n forgives empty answers like bad values, and then ends the release
canary: {provider: kubernetes, progressDeadlineSeconds: 120, analysis: {interval: 10s, threshold: 2, maxWeight: 40, stepWeight: 10}}
world: {replicas: 11, startup: 1s}
metrics: {request-success-rate: {versions: {v2: NaN}}}
expect: {promoted: v1}
timeline:
- {at: 34263ms, deploy: v2}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/judge.request-success-rate: k-of-n k=3 n=5}}}
