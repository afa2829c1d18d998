life: v1
title: a route that is changed during a webhook is corrected when that tick ends
canary: {service: {port: 80, gatewayRefs: [{name: gateway, namespace: mesh}]}, autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: gatewayapi:v1, progressDeadlineSeconds: 600, analysis: {interval: 60s, threshold: 2, maxWeight: 40, stepWeight: 10, webhooks: [{name: slow, type: rollout, url: "http://slow/", timeout: 5m}]}}
hooks: {slow: {status: 200, takes: 85s}}
expect: {states: [{at: 1026s, canaryWeight: 100}]}
timeline:
- {at: 305005ms, during: slow, pods: {primary: down}}
- {at: 438817ms, deploy: v8}
- {at: 1007490ms, routes: {primary: 20, canary: 80}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
