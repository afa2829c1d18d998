life: v1
title: a revert during a promotion ends although a Secret is missing
seed: 5580351
canary: {service: {port: 80, gatewayRefs: [{name: gateway, namespace: mesh}]}, provider: gatewayapi:v1, progressDeadlineSeconds: 240, analysis: {interval: 20s, threshold: 3, iterations: 2, match: [{headers: {x-canary: {exact: "yes"}}}]}}
world: {replicas: 3, startup: 13s}
timeline:
- {at: 60925ms, deploy: v2}
- {at: 158322ms, delete: Secret/db}
- {at: 186946ms, deploy: v1}
- {at: 1020873ms, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
- {at: 2700000ms, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
until: 4200s
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 1h}}}
