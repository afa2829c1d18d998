life: v1
title: an approval is for one revision and one step
canary: {provider: istio}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 5m, command: approve}
  - {at: 10m, deploy: v3}
  - {at: 15m, command: approve, seen: v2}
  - {at: 20m, command: approve}
  - {at: 30m, command: approve}
until: 40m
expect:
  promoted: v3
  states: [{at: 9m, canaryWeight: 40}, {at: 19m, canaryWeight: 20}, {at: 29m, canaryWeight: 40, promoted: v1}]
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/step-lengths: "20=manual, promotion=manual"}}
