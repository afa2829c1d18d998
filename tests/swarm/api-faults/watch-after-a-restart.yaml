life: v1
title: a fault four minutes into the watch is taken back within two intervals
canary: {analysis: {threshold: 5}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 3m, restart: true}
  - {at: 5m35s, metrics: {request-success-rate: 90}}
expect:
  states: [{at: 5m34s, canaryWeight: 100, primaryPods: 2}, {at: 5m55s, canaryWeight: 0, phase: Failed}]
  promoted: v1
  event: "during its watch: request-success-rate was 90%"
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/watch: 10m}}
