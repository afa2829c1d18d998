# The first step comes at 70s. The warm-up and its window excuse three checks, and the next two fail.
life: v1
title: a restart of the operator does not renew the warm-up
canary:
  analysis:
    metrics: [{name: request-duration, interval: 10s, thresholdRange: {max: 500}}]
metrics: {request-duration: {versions: {v2: 900, default: 100}}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 95s, restart: true}
until: 145s
expect: {phase: Failed, promoted: v1, canaryWeight: 0}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: podinfo
  annotations: {coalmine.dev/warm-up: 20s}
