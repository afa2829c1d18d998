life: v1
title: an A/B test without values is tried again
seed: 5580306
canary: {provider: istio, progressDeadlineSeconds: 180, analysis: {interval: 10s, threshold: 1, iterations: 3, match: [{headers: {x-canary: {exact: "yes"}}}]}}
world: {replicas: 4, startup: 8s}
metrics: {request-success-rate: {versions: {v2: NaN}}}
timeline:
- {at: 38315ms, deploy: v2}
- {at: 363141ms, deploy: v4}
until: 1863s
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=30s if-primary-fails=pass}}}
