life: v1
title: a rejected version that got pods without the guard gives them back within the budget
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: kubernetes, progressDeadlineSeconds: 180, analysis: {interval: 10s, threshold: 2, maxWeight: 60, stepWeight: 10}}
world: {replicas: 4, startup: 15s, load: 8}
timeline:
- {at: 33122ms, deploy: v2}
- {at: 73801ms, metrics: {request-success-rate: 10}}
- {at: 450003ms, guard: gone}
- {at: 574904ms, guard: back}
until: 20m
expect: {phase: Failed, promoted: v1, canaryPods: 0, states: [{at: 574s, canaryPods: 9}, {at: 640s, pods: 12, canaryPods: {below: 6}}]}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
