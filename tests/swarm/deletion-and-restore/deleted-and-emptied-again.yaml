# Argo CD prunes the Canary first. Then it applies the Deployment with the replicas that it read before.
life: v1
title: a sync empties the target again while its deleted Canary hands the users back
canary: {provider: kubernetes, revertOnDeletion: true}
world: {replicas: 4, startup: 1s}
timeline:
  - {at: 1m, delete: true}
  - {at: 62s, scale: 0}
until: 3m
expect:
  states:
    - {at: 75s, canaryPods: 4, primaryPods: 4}
    - {at: 170s, phase: "", canaryPods: 4, primaryPods: 0}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
