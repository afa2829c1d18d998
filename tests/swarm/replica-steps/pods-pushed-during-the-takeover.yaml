life: v1
title: a release by pods begins while the target has pods from before the takeover
canary: {service: null, provider: kubernetes, progressDeadlineSeconds: 600, analysis: {interval: 10s, threshold: 4, maxWeight: 40, stepWeight: 10}}
world: {replicas: 3, startup: 142s}
timeline:
- {at: 34977ms, deploy: v2}
expect: {promoted: v2}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
