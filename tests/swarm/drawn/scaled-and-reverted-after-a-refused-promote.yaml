life: v1
title: scaled and reverted after a refused promote
seed: 15000764
canary: {service: {port: 80, gatewayRefs: [{name: gateway, namespace: mesh}]}, provider: gatewayapi:v1, progressDeadlineSeconds: 600, analysis: {interval: 10s, threshold: 3, maxWeight: 10, stepWeight: 10, webhooks: [{name: office, type: confirm-rollout, url: "http://office/"}, {name: slow, type: rollout, url: "http://slow/", timeout: 5m}]}}
world: {replicas: 1, startup: 4s}
metrics: {request-success-rate: {versions: {v2: 10}}}
hooks: {office: closed, slow: {status: 200, takes: 15s}}
timeline:
- {at: 35670ms, deploy: v2}
- {at: 35670ms, scale: 4}
- {at: 35670ms, metrics: {request-success-rate: {error: starting}}}
- {at: 66455ms, deploy: v3}
- {at: 71740ms, command: promote, seen: v2}
- {at: 80924ms, during: slow, pods: {primary: down}}
- {at: 82838ms, deploy: v1}
- {at: 1235670ms, metrics: {request-success-rate: 100}}
until: 2735s
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 1h}}}
