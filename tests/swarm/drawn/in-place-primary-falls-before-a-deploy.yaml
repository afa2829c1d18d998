life: v1
title: in place, the stable pods fall just before a deploy
seed: 9100005
canary: {provider: kubernetes, progressDeadlineSeconds: 60, analysis: {interval: 10s, threshold: 1, maxWeight: 50, stepWeight: 10}}
world: {replicas: 3, startup: 12s}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
- {at: 32000ms, pods: {primary: down}}
- {at: 33541ms, deploy: v2}
- {at: 79735ms, deploy: v8}
- {at: 117114ms, pods: {primary: up}}
- {at: 2419687ms, undo: canary}
- {at: 2719687ms, deploy: v14}
until: 4219s
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80, targetPort: 80}]}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/window: 'Thu 0:02-23'}}}
