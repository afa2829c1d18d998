# An older operator has left no note of the bounds, so an edit cannot be told from a change by hand.
life: v1
title: an upgrade of the operator copies no bound, and the next edit does
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}}
world: {load: 20}
timeline:
  - {at: 2m, away: 2m}
  - {at: 3m, apply: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo-primary, annotations: {coalmine.dev/bounds: null}}}}
  - {at: 3m, apply: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {maxReplicas: 12}}}
  - {at: 10m, apply: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {maxReplicas: 14}}}
until: 15m
expect: {primaryPods: 14, states: [{at: 9m, primaryPods: 10}]}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 10}}
