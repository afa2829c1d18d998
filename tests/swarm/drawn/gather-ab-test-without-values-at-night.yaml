life: v1
title: an A/B test without values is tried again before a repair at night
seed: 5510675
canary: {service: {port: 80, gatewayRefs: [{name: gateway, namespace: mesh}]}, provider: gatewayapi:v1, progressDeadlineSeconds: 180, analysis: {interval: 10s, threshold: 3, iterations: 2, match: [{headers: {x-canary: {exact: "yes"}}}]}}
world: {replicas: 3, startup: 2s}
metrics: {request-success-rate: {versions: {v2: NaN}}}
timeline:
- {at: 31283ms, deploy: v2}
- {at: 3773707ms, pods: {primary: down}}
- {at: 3808322ms, deploy: v11}
until: 5308s
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/window: 'Thu 0-1', coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=30s disaster=10}}}
