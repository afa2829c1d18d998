life: v1
title: in place, a release that lacks a Secret ends after the operator was away
seed: 5560087
canary: {provider: kubernetes, progressDeadlineSeconds: 480, analysis: {interval: 60s, threshold: 4, maxWeight: 10, stepWeight: 10, webhooks: [{name: judge, type: confirm-promotion, url: "http://judge/"}]}}
world: {replicas: 8, startup: 10s}
timeline:
- {at: 1000ms, close: judge}
- {at: 202959ms, delete: Secret/db}
- {at: 203256ms, deploy: v2}
- {at: 230461ms, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: green}}}
- {at: 729549ms, away: 695s}
until: 2229s
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}, {secretRef: {name: db}}]}]}}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}}}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80, targetPort: 80}]}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
