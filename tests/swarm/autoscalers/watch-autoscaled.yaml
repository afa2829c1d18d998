life: v1
title: during the watch the primary keeps the pods for all users
canary:
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
timeline:
  - {at: 30s, scale: {primary: 9}}
  - {at: 55s, deploy: v2}
  - {at: 2m, restart: true}
  - {at: 6m, scale: {primary: 2}}
  - {at: 7m, metrics: {request-success-rate: 90}}
expect:
  states: [{at: 6m30s, canaryWeight: 100, primaryPods: 9}, {at: 7m20s, phase: Failed, canaryWeight: 0}]
  event: Canary failed # the Events of the watch have not used up the spam filter
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/watch: 10m}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: podinfo}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
  minReplicas: 2
  maxReplicas: 30
