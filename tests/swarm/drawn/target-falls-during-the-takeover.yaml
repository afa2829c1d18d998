life: v1
title: the target's pods fall during the takeover
seed: 910110
canary: {service: {port: 80, gatewayRefs: [{name: gateway, namespace: mesh}]}, autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: gatewayapi:v1, progressDeadlineSeconds: 600, analysis: {interval: 10s, threshold: 5, iterations: 4, match: [{headers: {x-canary: {exact: "yes"}}}], webhooks: [{name: switch, type: rollback, url: "http://switch/"}]}}
world: {replicas: 2, startup: 10s, load: 12}
hooks: {switch: closed}
timeline:
- {at: 6131ms, sync: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {minReplicas: 2, maxReplicas: 30}}, pauses: [3s], until: 936000ms}
- {at: 6131ms, sync: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}}}, pauses: [3s], until: 936000ms}
- {at: 35000ms, pods: {canary: down}}
- {at: 36134ms, deploy: v2}
- {at: 75480ms, open: switch}
- {at: 936000ms, note: the syncs end}
- {at: 1500000ms, deploy: v9}
until: 3000s
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80, targetPort: 80}]}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
