life: v1
title: an A/B test without values waits for max-wait, and its fix is promoted
seed: 5510627
canary: {service: {port: 80, gatewayRefs: [{name: gateway, namespace: mesh}]}, provider: gatewayapi:v1, progressDeadlineSeconds: 180, analysis: {interval: 20s, threshold: 5, iterations: 3, match: [{headers: {x-canary: {exact: "yes"}}}]}}
world: {replicas: 4, startup: 4s}
metrics: {request-success-rate: {versions: {v2: NaN}}}
timeline:
- {at: 68715ms, deploy: v2}
- {at: 286398ms, command: approve}
- {at: 416160ms, deploy: v4}
- {at: 573410ms, command: approve}
- {at: 724281ms, command: approve}
- {at: 952681ms, command: approve}
until: 2452s
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/step-lengths: promotion=manual, coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=60s if-primary-fails=pass}}}
