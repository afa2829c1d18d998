life: v1
title: scaled and reverted at a closed gate
seed: 17001146
canary: {provider: contour, progressDeadlineSeconds: 300, analysis: {interval: 10s, threshold: 4, maxWeight: 20, stepWeight: 10, webhooks: [{name: judge, type: confirm-rollout, url: "http://judge/"}]}}
world: {replicas: 2, startup: 14s}
metrics: {request-success-rate: {versions: {v2: NaN}}}
timeline:
- {at: 1000ms, close: judge}
- {at: 30204ms, deploy: v2}
- {at: 30204ms, scale: 6}
- {at: 30204ms, metrics: {request-success-rate: {error: starting}}}
- {at: 60482ms, deploy: v1}
- {at: 1230204ms, metrics: {request-success-rate: 100}}
until: 2730s
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 1h}}}
