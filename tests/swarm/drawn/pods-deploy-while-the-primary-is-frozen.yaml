life: v1
title: by pods, a deploy in a promotion gets no traffic while the primary cannot be written
seed: 910561
canary: {provider: kubernetes, progressDeadlineSeconds: 360, analysis: {interval: 60s, threshold: 1, maxWeight: 20, stepWeight: 10, webhooks: [{name: freeze, type: confirm-promotion, url: "http://freeze/"}]}}
world: {replicas: 2, startup: 3s}
timeline:
- {at: 200180ms, deploy: v2}
- {at: 521884ms, fail: update Deployment/podinfo-primary, status: 403, for: 5m}
- {at: 523377ms, close: freeze}
- {at: 563267ms, deploy: v4}
until: 2063s
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/watch: 60s}}}
