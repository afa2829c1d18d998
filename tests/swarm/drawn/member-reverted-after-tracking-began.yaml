life: v1
title: a reverted member gets the copies of its configs without its group
canary: {provider: traefik, progressDeadlineSeconds: 600, analysis: {interval: 10s, threshold: 2, iterations: 3, webhooks: [{name: slow, type: confirm-traffic-increase, url: "http://slow/", timeout: 5m}]}}
operator: {enable-config-tracking: false}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
- {at: 39000ms, metrics: {request-success-rate: {versions: {w5: 10}}}}
- {at: 39000ms, canary: other, deploy: w5}
- {at: 39924ms, deploy: v2}
- {at: 653014ms, restart: {enable-config-tracking: true}}
- {at: 2700000ms, deploy: v1}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}, {secretRef: {name: db}}]}]}}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: other}, spec: {selector: {matchLabels: {app: other}}, template: {metadata: {labels: {app: other}}, spec: {containers: [{name: c, image: "other:w1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: other}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: other}, service: {port: 80}, analysis: {interval: 10s, threshold: 2, maxWeight: 20, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: other, annotations: {coalmine.dev/group: shop}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/rollback: at-once, coalmine.dev/group: shop}}}
