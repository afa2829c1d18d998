life: v1
title: blue/green is approved once, before its switch
canary: {analysis: {iterations: 3}}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 20m, command: approve}
until: 40m
expect:
  promoted: v2
  states: [{at: 19m, phase: Progressing, canaryWeight: 0}]
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/step-lengths: "promotion=manual"}}
