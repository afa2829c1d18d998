life: v1
title: an A/B test without values waits for max-wait
seed: 5510018
canary: {service: {port: 80, gatewayRefs: [{name: gateway, namespace: mesh}]}, provider: gatewayapi:v1, progressDeadlineSeconds: 540, analysis: {interval: 20s, threshold: 5, iterations: 1, match: [{headers: {x-canary: {exact: "yes"}}}]}}
world: {replicas: 4, startup: 1s}
metrics: {request-success-rate: {versions: {v2: NaN}}}
timeline:
- {at: 79333ms, deploy: v2}
until: 1579s
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=60s disaster=10}}}
