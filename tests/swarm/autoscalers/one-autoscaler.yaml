# The second Canary is a copy of the first, and still names its autoscaler.
life: v1
title: a Canary with the autoscaler of another is not installed
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}}
timeline: [{at: 55s, canary: podinfo, deploy: v2}]
until: 5m
expect:
  canaries:
    podinfo: {phase: Succeeded}
    other: {phase: Initializing, canaryPods: 2, event: an autoscaler has one Canary}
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
