# The judge wants a hundred requests in its window. The new version gets thirty, and all of them fail.
life: v1
title: a release that fails all of its few requests is judged by them
timeline:
  - {at: 55s, deploy: v2}
  - {at: 75s, metrics: {request-success-rate: {value: 0, requests: 30}}}
until: 2h
expect: {canaryWeight: 0, promoted: v1}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: podinfo
  annotations: {coalmine.dev/judge.request-success-rate: threshold min-samples=100}
