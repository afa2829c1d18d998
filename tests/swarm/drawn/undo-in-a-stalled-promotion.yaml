life: v1
title: an undo of the primary ends a promotion that has missed its deadline
canary: {service: {port: 80, gatewayRefs: [{name: gateway, namespace: mesh}]}, autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: gatewayapi:v1, progressDeadlineSeconds: 360, analysis: {interval: 60s, threshold: 2, maxWeight: 30, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}, {name: queue, interval: 1m, thresholdRange: {max: 500}, templateRef: {name: queue}}]}}
world: {replicas: 2, startup: 14s, load: 3}
metrics: {queue: {versions: {v2: 900}}}
timeline:
- {at: 209030ms, deploy: v2}
- {at: 290373ms, scale: {primary: 7}}
- {at: 290373ms, pods: {primary: 2}}
- {at: 819416ms, deploy: v4}
- {at: 2447630ms, undo: primary}
expect: {phase: Failed, promoted: v1, canaryWeight: 0}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {type: Recreate, rollingUpdate: null}}}
--- {apiVersion: flagger.app/v1beta1, kind: MetricTemplate, metadata: {name: queue}, spec: {provider: {type: prometheus, address: "http://prometheus"}, query: 'max(queue{pod=~"{{ pods }}"})'}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
