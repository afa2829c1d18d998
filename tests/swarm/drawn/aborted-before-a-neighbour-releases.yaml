life: v1
title: an aborted release is not tried again when another Canary releases
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: istio, progressDeadlineSeconds: 540, analysis: {interval: 10s, threshold: 1, iterations: 3, match: [{headers: {x-canary: {exact: "yes"}}}]}}
world: {replicas: 2, startup: 12s}
timeline:
- {at: 32668ms, deploy: v2}
- {at: 54753ms, edit: {autoscalerRef: null}}
- {at: 54753ms, delete: HorizontalPodAutoscaler/podinfo}
- {at: 64170ms, canary: stock, deploy: n2}
- {at: 72000ms, fail: update Canary, status: 500, times: 4}
- {at: 72000ms, request: 23, command: abort}
- {at: 801093ms, canary: cart, deploy: n3}
until: 2308s
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, maxReplicas: 30}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: cart, namespace: test}, spec: {selector: {matchLabels: {app: cart}}, template: {metadata: {labels: {app: cart}}, spec: {containers: [{name: c, image: "app:n1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: cart, namespace: test, annotations: {coalmine.dev/git-path: app, coalmine.dev/git-secret: cart}}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: cart}, service: {port: 80}, analysis: {interval: 10s, threshold: 2, maxWeight: 20, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: stock, namespace: test}, spec: {selector: {matchLabels: {app: stock}}, template: {metadata: {labels: {app: stock}}, spec: {containers: [{name: c, image: "app:n1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: stock, namespace: test, annotations: {coalmine.dev/git-path: app, coalmine.dev/git-secret: stock}}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: stock}, service: {port: 80}, analysis: {interval: 30s, threshold: 2, maxWeight: 30, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
