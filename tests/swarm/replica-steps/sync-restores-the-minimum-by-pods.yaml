# Flux restores the minimum before the new pods are ready.
life: v1
title: a release by pods goes on with the pods that the load brings
canary:
  provider: kubernetes
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
  analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}
world: {replicas: 2, load: 12, startup: 40s}
timeline:
  - at: 1s
    sync: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 40}}
    by: kustomize-controller
    pauses: [5s]
  - {at: 10m, deploy: v2}
until: 90m
expect:
  promoted: v2
  never: {phase: Failed}
  event: "list /spec/minReplicas in spec.ignore of the Kustomization (Flux 2.9 or newer), for a target with annotationSelector: coalmine.dev/raised-from"
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 40}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
