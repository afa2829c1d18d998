life: v1
title: in place, a release whose pods fall during a slow pre-rollout webhook ends
seed: 5560096
canary: {provider: kubernetes, progressDeadlineSeconds: 600, analysis: {interval: 10s, threshold: 5, maxWeight: 30, stepWeight: 10, webhooks: [{name: slow, type: pre-rollout, url: "http://slow/", timeout: 5m}]}}
world: {replicas: 2, startup: 12s}
metrics: {request-success-rate: {versions: {v2: 10}}}
hooks: {slow: {status: 200, takes: 13s}}
timeline:
- {at: 34378ms, deploy: v2}
- {at: 48494ms, during: slow, pods: {canary: down}}
- {at: 55525ms, delete: ReplicaSet/canary}
- {at: 287177ms, command: approve}
- {at: 333025ms, command: approve}
- {at: 334386ms, command: approve}
- {at: 345976ms, command: approve}
- {at: 486550ms, scale: 1}
- {at: 983005ms, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
- {at: 2700000ms, deploy: v1}
- {at: 2700000ms, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}}
until: 4200s
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}}}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80, targetPort: 80}]}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/step-lengths: 10=manual}}}
