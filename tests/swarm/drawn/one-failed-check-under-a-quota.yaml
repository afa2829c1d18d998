life: v1
title: one failed check does not slow a good release under a quota
rules: []
until: 2400s
canary: {provider: istio, progressDeadlineSeconds: 600, analysis: {interval: 60s, threshold: 3, stepWeights: [20, 35, 50]}, autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}}
world: {replicas: 10, startup: 30s, load: 7}
expect: {phase: Succeeded, promoted: v2}
timeline:
- {at: 500s, quota: 14}
- {at: 600s, deploy: v2}
- {at: 1190s, metrics: {request-success-rate: 50}}
- {at: 1210s, metrics: {request-success-rate: 100}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/step-lengths: "20=10m, 35=10m"}}}
