# The Deployment gets another name.
life: v1
title: a new targetRef is installed, and starts no rollout
canary: {service: {name: podinfo}}
timeline: [{at: 55s, edit: {targetRef: {name: shop}}}]
until: 5m
expect: {phase: Initialized, promoted: v1, canaryPods: 0, outage: 0s, never: {phase: Progressing}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  replicas: 2
  selector: {matchLabels: {app: shop}}
  template: {metadata: {labels: {app: shop}}, spec: {containers: [{name: c, image: "shop:v1"}]}}
