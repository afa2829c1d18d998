# A person has given the primary 20 pods. A sync gives the target the 2 of its manifest.
life: v1
title: a watch begins when the canary has the pods that serve everybody
canary: {analysis: {iterations: 3}}
timeline:
  - {at: 30s, scale: {primary: 20}}
  - {at: 55s, deploy: v2}
  - {at: 61s, scale: 2}
expect:
  promoted: v2
  primaryPods: 20
  states: [{at: 2m30s, canaryWeight: 100, canaryPods: 20}]
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/watch: 1m}}
