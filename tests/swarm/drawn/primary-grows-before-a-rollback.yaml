# The rollback is decided at 1260s.
life: v1
title: a rollback finds the pods that it needs
until: 1500s
canary: {provider: istio, progressDeadlineSeconds: 600, analysis: {interval: 60s, threshold: 3, stepWeights: [20, 50]}, autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}}
world: {replicas: 10, startup: 45s, load: 7}
expect: {phase: Failed, promoted: v1, states: [{at: 1265s, canaryWeight: 0, serving: {above: 6}}]}
timeline:
- {at: 600s, deploy: v2}
- {at: 1120s, metrics: {request-success-rate: {versions: {v2: 50, default: 100}}}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/step-lengths: "50=12m", coalmine.dev/rollback: at-once}}}
