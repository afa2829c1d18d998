life: v1
title: traffic returns to fewer pods after its load has fallen
seed: 5540067
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: istio, progressDeadlineSeconds: 540, analysis: {interval: 20s, threshold: 2, iterations: 3, match: [{headers: {x-canary: {exact: "yes"}}}]}}
world: {replicas: 2, startup: 5s, load: 6}
timeline:
- {at: 77880ms, deploy: v2}
- {at: 106061ms, load: 1}
- {at: 115203ms, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
- {at: 1108657ms, load: 12}
- {at: 1500000ms, deploy: v9}
until: 3000s
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
