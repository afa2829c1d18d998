life: v1
title: with Recreate, all traffic waits for the pods of a grown load
canary: {service: {port: 80, gatewayRefs: [{name: gateway, namespace: mesh}]}, autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: gatewayapi:v1, progressDeadlineSeconds: 60, analysis: {interval: 20s, threshold: 2, maxWeight: 20, stepWeight: 10, webhooks: [{name: review, type: confirm-promotion, url: "http://review/"}]}}
world: {replicas: 2, startup: 7s, load: 4}
hooks: {review: closed}
timeline:
- {at: 73377ms, deploy: v2}
- {at: 191081ms, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
- {at: 410829ms, deploy: v4}
- {at: 493000ms, load: 13}
- {at: 1084039ms, apply: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {minReplicas: 5, maxReplicas: 30}}}
- {at: 1093000ms, open: review}
expect: {promoted: v4, states: [{at: 1141s, canaryWeight: 100, canaryPods: 15}]}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {type: Recreate, rollingUpdate: null}}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
