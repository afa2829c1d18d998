life: v1
title: scaled to zero after a deploy with replicas
seed: 17000609
canary: {provider: istio, progressDeadlineSeconds: 540, analysis: {interval: 10s, threshold: 5, maxWeight: 10, stepWeight: 10}}
world: {replicas: 4, startup: 12s}
timeline:
- {at: 36433ms, deploy: v2}
- {at: 36433ms, scale: 8}
- {at: 36433ms, metrics: {request-success-rate: {error: starting}}}
- {at: 66500ms, metrics: {request-success-rate: 90}}
- {at: 68811ms, deploy: v15}
- {at: 69282ms, command: promote}
- {at: 69287ms, request: 2, deploy: v5}
- {at: 75796ms, scale: 0}
- {at: 76500ms, metrics: {request-success-rate: 100}}
- {at: 96500ms, metrics: {request-success-rate: 90}}
- {at: 106500ms, metrics: {request-success-rate: 100}}
- {at: 116500ms, metrics: {request-success-rate: 90}}
- {at: 126500ms, metrics: {request-success-rate: 100}}
- {at: 136500ms, metrics: {request-success-rate: 90}}
- {at: 146500ms, metrics: {request-success-rate: 100}}
- {at: 166500ms, metrics: {request-success-rate: 90}}
- {at: 176500ms, metrics: {request-success-rate: 100}}
- {at: 1236433ms, metrics: {request-success-rate: 100}}
until: 2736s
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/window: 'Thu 0:01-23'}}}
