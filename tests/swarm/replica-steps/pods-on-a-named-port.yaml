life: v1
title: steps reach both versions by the name of a port that moves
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
      spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v2", ports: [{name: web, containerPort: 8082}]}]}}}
  - {at: 270s, edit: {service: {targetPort: 8082}}}
until: 1h
expect: {promoted: v2, phase: Succeeded}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: podinfo}
spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", ports: [{name: web, containerPort: 8081}]}]}}}
