life: v1
title: in place, three versions that the lost guard has left are traded within maxUnavailable
seed: 5500330
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: kubernetes, progressDeadlineSeconds: 300, analysis: {interval: 10s, threshold: 2, maxWeight: 20, stepWeight: 10}}
world: {replicas: 2, startup: 5s, load: 11}
timeline:
- {at: 37626ms, deploy: v2}
- {at: 39044ms, guard: gone}
- {at: 57805ms, undo: canary}
- {at: 128708ms, deploy: v2}
- {at: 187368ms, deploy: v21}
- {at: 208843ms, guard: back}
- {at: 1500000ms, deploy: v9}
- {at: 4064632ms, pods: {primary: down}}
- {at: 4161908ms, deploy: v11}
until: 5661s
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}}}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80, targetPort: 80}]}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/window: 'Thu 0-1'}}}
