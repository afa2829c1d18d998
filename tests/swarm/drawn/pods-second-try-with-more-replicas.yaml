life: v1
title: by pods, a second try uses the replicas that came with its version
seed: 5540157
canary: {service: null, provider: kubernetes, progressDeadlineSeconds: 60, analysis: {interval: 20s, threshold: 5, maxWeight: 20, stepWeight: 10}}
world: {replicas: 9, startup: 10s}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
- {at: 62579ms, deploy: v2}
- {at: 62579ms, scale: 12}
- {at: 62579ms, metrics: {request-success-rate: {error: starting}}}
- {at: 1262579ms, metrics: {request-success-rate: 100}}
until: 2762s
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
