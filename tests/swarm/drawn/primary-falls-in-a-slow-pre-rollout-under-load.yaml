life: v1
title: traffic leaves an autoscaled primary that falls during a slow pre-rollout webhook
seed: 9100062
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: istio, progressDeadlineSeconds: 600, analysis: {interval: 20s, threshold: 3, maxWeight: 20, stepWeight: 10, webhooks: [{name: slow, type: pre-rollout, url: "http://slow/", timeout: 5m}]}}
world: {replicas: 4, startup: 13s, load: 4}
metrics: {request-success-rate: {versions: {v2: 10}}}
hooks: {slow: {status: 200, takes: 11s}}
timeline:
- {at: 27898ms, load: 10}
- {at: 72953ms, deploy: v2}
- {at: 112500ms, metrics: {request-success-rate: {error: starting}}}
- {at: 115599ms, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: violet}}}
- {at: 121428ms, load: 4}
- {at: 139757ms, load: 10}
- {at: 152500ms, metrics: {request-success-rate: 100}}
- {at: 156112ms, during: slow, pods: {primary: down}}
- {at: 172500ms, metrics: {request-success-rate: {error: starting}}}
- {at: 212500ms, metrics: {request-success-rate: 100}}
- {at: 232500ms, metrics: {request-success-rate: {error: starting}}}
- {at: 272500ms, metrics: {request-success-rate: 100}}
- {at: 292500ms, metrics: {request-success-rate: {error: starting}}}
- {at: 332500ms, metrics: {request-success-rate: 100}}
- {at: 352500ms, metrics: {request-success-rate: {error: starting}}}
- {at: 392500ms, metrics: {request-success-rate: 100}}
- {at: 1500000ms, deploy: v9}
until: 3000s
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
