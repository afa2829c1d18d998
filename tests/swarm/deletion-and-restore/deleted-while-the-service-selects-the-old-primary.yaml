life: v1
title: the earlier target is restored if the finalizer has left the Service with its primary
canary: {service: {name: podinfo, port: 80}, revertOnDeletion: true}
world: {startup: 8s}
until: 5m
timeline:
  - {at: 62s, edit: {targetRef: {name: other}}}
  - {at: 74s, delete: true}
expect: {serving: 2, canaryPods: 2, primaryPods: 0}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: other}, spec: {replicas: 3, selector: {matchLabels: {app: other}}, template: {metadata: {labels: {app: other}}, spec: {containers: [{name: podinfo, image: "podinfo:v1"}]}}}}
