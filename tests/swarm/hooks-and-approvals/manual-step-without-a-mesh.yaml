life: v1
title: a release without weights waits before its promotion
canary: {provider: kubernetes, analysis: {iterations: 3}}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 10m, restart: true}
  - {at: 20m, command: approve}
until: 40m
expect:
  promoted: v2
  states: [{at: 19m, phase: Progressing, promoted: v1}]
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/step-lengths: "promotion=manual"}}
