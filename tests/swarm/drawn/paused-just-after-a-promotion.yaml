life: v1
title: a pause does not keep the raised minimum of the primary's autoscaler
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: istio, progressDeadlineSeconds: 600, analysis: {interval: 20s, threshold: 5, iterations: 4, match: [{headers: {x-canary: {exact: "yes"}}}]}}
world: {replicas: 4, startup: 2s, load: 3}
timeline:
- {at: 72988ms, deploy: v2}
- {at: 224957ms, command: pause}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/window: 'Thu 0-1'}}}
