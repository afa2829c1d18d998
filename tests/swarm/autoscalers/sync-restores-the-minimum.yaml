# The autoscaler is in Git, and its minimum is restored five seconds after each raise.
life: v1
title: a release gives up a minimum that does not last, and goes on
canary:
  provider: istio
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
  analysis: {interval: 1m, stepWeights: [10, 30, 50]}
world: {replicas: 4, load: 20, startup: 90s}
timeline:
  - at: 1s
    sync: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 40}}
    pauses: [5s]
  - {at: 10m, deploy: v2}
until: 90m
expect:
  promoted: v2
  never: {phase: Failed}
  event: >-
    argocd-controller keeps undoing /spec/minReplicas of HorizontalPodAutoscaler podinfo.test. This release stops raising it, and goes on with
    the pods that the load brings. To end this, give the autoscaler managedFieldsManagers: [flagger] in ignoreDifferences of the Application
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 40}}
