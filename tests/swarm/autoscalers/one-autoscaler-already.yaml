# Flagger has installed two Canaries with one autoscaler.
life: v1
title: a pair that runs is warned about, and goes on releasing
operator: {profile: flagger-1.44}
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}}
timeline:
  - {at: 1m, restart: {profile: default}}
  - {at: 2m, canary: other, deploy: v2}
until: 5m
expect:
  event: has HorizontalPodAutoscaler podinfo too
  canaries: {other: {phase: Succeeded, promoted: v2}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: podinfo}
spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 4}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: other}
spec:
  replicas: 2
  selector: {matchLabels: {app: other}}
  template: {metadata: {labels: {app: other}}, spec: {containers: [{name: c, image: "other:v1"}]}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: other}
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: other}
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
  service: {port: 80}
  analysis: {interval: 10s, threshold: 2, maxWeight: 40, stepWeight: 20}
