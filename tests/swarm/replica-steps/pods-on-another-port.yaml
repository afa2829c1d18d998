life: v1
title: steps give no users to pods that the Service cannot reach
canary:
  provider: kubernetes
  service: {port: 80, targetPort: 8081}
  analysis: {interval: 1m, stepWeights: [25, 50]}
world: {replicas: 4}
timeline:
  - at: 270s
    apply:
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: podinfo}
      spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v2", ports: [{containerPort: 8082}]}]}}}
  - {at: 270s, edit: {service: {targetPort: 8082}}}
until: 1h
expect: {promoted: v1, phase: Failed, event: one Service cannot reach both, never: {canaryWeight: {above: 0}}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: podinfo}
spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", ports: [{containerPort: 8081}]}]}}}
