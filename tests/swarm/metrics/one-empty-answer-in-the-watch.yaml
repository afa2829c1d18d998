# The judge forgives one answer, and v2 is promoted.
life: v1
title: Prometheus has no value for one check of the watch
canary: {analysis: {interval: 1m, threshold: 10}}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 12m30s, metrics: {request-success-rate: none}}
  - {at: 13m30s, metrics: {request-success-rate: 100}}
until: 1h
expect: {promoted: v2}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/watch: "10m", coalmine.dev/judge.request-success-rate: "consecutive k=2"}}
