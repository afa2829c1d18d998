life: v1
title: a reverted member releases its rotated Secret without its group
canary: {provider: traefik, progressDeadlineSeconds: 360, analysis: {interval: 10s, threshold: 5, maxWeight: 30, stepWeight: 10}}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
- {at: 34417ms, deploy: v2}
- {at: 41506ms, canary: other, deploy: w3}
- {at: 591790ms, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
- {at: 2700000ms, deploy: v1}
expect: {canaries: {podinfo: {phase: Succeeded, promoted: v1}, other: {phase: Failed, promoted: w1}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: other}, spec: {selector: {matchLabels: {app: other}}, template: {metadata: {labels: {app: other}}, spec: {containers: [{name: c, image: "other:w1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: other}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: other}, service: {port: 80}, analysis: {interval: 10s, threshold: 2, maxWeight: 20, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: other, annotations: {coalmine.dev/group: shop}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/group: shop}}}
