life: v1
title: the pods of another Deployment with the target's label keep no pod from its users
canary:
  provider: kubernetes
  analysis: {interval: 1m, stepWeights: [10, 30, 50]}
world: {replicas: 10}
timeline:
  - {at: 150s, deploy: v2}
until: 15m
expect:
  promoted: v2
  states: [{at: 5m40s, statusWeight: 30, canaryWeight: 30, primaryPods: 7}]
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: mailer}
spec:
  replicas: 2
  selector: {matchLabels: {app: podinfo, role: mailer}}
  template:
    metadata: {labels: {app: podinfo, role: mailer}}
    spec: {containers: [{name: mailer, image: "mailer:1"}]}
