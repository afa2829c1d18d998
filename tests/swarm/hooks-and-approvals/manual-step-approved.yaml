life: v1
title: only approve ends a manual step, and the approval survives a restart and a replaced manifest
canary: {provider: istio}
timeline:
  - {at: 30s, command: approve}
  - {at: 1m, deploy: v2}
  - {at: 5m, command: pause}
  - {at: 6m, command: resume}
  - {at: 10m, restart: true}
  - {at: 20m, command: pause}
  - {at: 21m, command: approve}
  - {at: 22m, replace: true}
  - {at: 23m, restart: true}
  - {at: 25m, command: resume}
until: 40m
expect:
  promoted: v2
  event: does not wait at a manual step
  states: [{at: 19m, canaryWeight: 20}, {at: 24m, canaryWeight: 20}]
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/step-lengths: "20=manual"}}
