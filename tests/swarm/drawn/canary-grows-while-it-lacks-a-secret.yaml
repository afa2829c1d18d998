life: v1
title: a Deployment's deadline begins again when it is scaled up
canary: {service: null, autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: kubernetes, progressDeadlineSeconds: 600, analysis: {interval: 10s, threshold: 3, maxWeight: 10, stepWeight: 10, webhooks: [{name: review, type: confirm-promotion, url: "http://review/"}]}}
world: {replicas: 8, startup: 8s, load: 4}
timeline:
- {at: 34664ms, delete: Secret/db}
- {at: 38508ms, deploy: v2}
- {at: 70405ms, deploy: v15}
- {at: 458000ms, load: 11}
until: 1200s
expect: {phase: Failed, promoted: v1}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
