life: v1
title: after a deploy, the traffic that fits returns at once, and the rest within a minute
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: istio, progressDeadlineSeconds: 480, analysis: {interval: 60s, threshold: 1, iterations: 2}}
world: {replicas: 3, startup: 13s, load: 5}
timeline:
- {at: 237536ms, deploy: v2}
- {at: 511727ms, apply: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {minReplicas: 3, maxReplicas: 31}}}
- {at: 663430ms, deploy: v10}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/window: 'Thu 0:06-23'}}}
