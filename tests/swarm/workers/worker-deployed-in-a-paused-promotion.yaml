life: v1
title: a version that comes during a pause takes no work
canary: {service: null, provider: kubernetes, analysis: {interval: 60s, threshold: 3, stepWeights: [20, 50]}, autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}}
world: {replicas: 10, startup: 11s, load: 7}
until: 2400s
expect: {promoted: v3, states: [{at: 1102s, canaryPods: 0}, {at: 1390s, phase: Promoting, canaryPods: 0}]}
timeline:
- {at: 600s, deploy: v2}
- {at: 781s, command: pause}
- {at: 1100s, deploy: v3}
- {at: 1400s, command: resume}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: "pods"}}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
