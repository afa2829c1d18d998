life: v1
title: an edit that sets the minimum to the number that a release has raised it to is not seen
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: kubernetes, progressDeadlineSeconds: 180, analysis: {interval: 60s, threshold: 5, maxWeight: 20, stepWeight: 10, webhooks: [{name: office, type: confirm-promotion, url: "http://office/"}]}}
world: {replicas: 4, startup: 10s, load: 2}
hooks: {office: closed}
timeline:
- {at: 643000ms, load: 12}
- {at: 816448ms, deploy: v4}
- {at: 1243000ms, open: office}
- {at: 1340752ms, apply: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {minReplicas: 5, maxReplicas: 15}}}
expect: {phase: Succeeded, event: until then it has 2 to 30 pods}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
