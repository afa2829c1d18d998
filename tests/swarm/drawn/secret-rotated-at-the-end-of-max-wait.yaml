life: v1
title: a Secret is rotated just as max-wait ends
seed: 7106074
canary: {service: {port: 80, gatewayRefs: [{name: gateway, namespace: mesh}]}, provider: gatewayapi:v1, progressDeadlineSeconds: 420, analysis: {interval: 60s, threshold: 5, maxWeight: 10, stepWeight: 10}}
world: {replicas: 1, startup: 7s}
timeline:
- {at: 2821ms, scale: 9}
- {at: 223419ms, deploy: v2}
- {at: 288633ms, metrics: {request-success-rate: {value: 100, requests: 78}}}
- {at: 482623ms, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
until: 1982s
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80, targetPort: 80}]}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=180s}}}
