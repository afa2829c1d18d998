# Users leave the canary when its pods are replaced, not at the next tick.
life: v1
title: a version that nobody has checked gets all users
canary: {analysis: {interval: 1m}}
metrics: {request-success-rate: {versions: {v3: 10}}}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 12m5s, deploy: v3}
until: 1h
expect: {states: [{at: 12m4s, canaryWeight: 100}, {at: 12m20s, canaryWeight: 0}]}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/watch: "10m"}}
