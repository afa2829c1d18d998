life: v1
title: both versions fail with few requests while the primary is down
seed: 9100267
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: istio, progressDeadlineSeconds: 240, analysis: {interval: 20s, threshold: 2, iterations: 2, match: [{headers: {x-canary: {exact: "yes"}}}]}}
world: {replicas: 1, startup: 14s, load: 5}
timeline:
- {at: 75000ms, pods: {primary: down}}
- {at: 76937ms, deploy: v2}
- {at: 124019ms, apply: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {minReplicas: 7, maxReplicas: 30}}}
- {at: 185037ms, metrics: {request-success-rate: {value: 0, requests: 53}}}
- {at: 316906ms, deploy: v8}
- {at: 376304ms, command: approve}
- {at: 409486ms, pods: {primary: up}}
- {at: 623387ms, command: approve}
- {at: 682764ms, command: approve}
- {at: 942607ms, command: approve}
- {at: 1500000ms, deploy: v9}
until: 3000s
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/step-lengths: promotion=manual, coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=60s if-primary-fails=pass}}}
