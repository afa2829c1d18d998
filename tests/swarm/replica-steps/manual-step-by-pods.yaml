life: v1
title: a release by pods waits at its manual step
canary: {provider: kubernetes}
world: {replicas: 10}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 10m, restart: true}
  - {at: 20m, command: approve}
until: 40m
expect:
  promoted: v2
  states: [{at: 19m, phase: Progressing, statusWeight: 20}]
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/step-lengths: "20=manual"}}
