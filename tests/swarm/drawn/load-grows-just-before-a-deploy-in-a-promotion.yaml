life: v1
title: load grows just before a deploy in a promotion
seed: 17000580
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: istio, progressDeadlineSeconds: 480, analysis: {interval: 20s, threshold: 1, iterations: 3}}
world: {replicas: 2, startup: 12s, load: 3}
timeline:
- {at: 80411ms, deploy: v2}
- {at: 112347ms, pods: {canary: job}}
- {at: 206279ms, pods: {canary: job}}
- {at: 217830ms, load: 14}
- {at: 227313ms, deploy: v10}
- {at: 1069834ms, load: 5}
- {at: 1073622ms, load: 12}
- {at: 1500000ms, deploy: v9}
until: 3000s
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/window: 'Thu 0:02-23'}}}
