# v2 fails every check. The judge has counted two bad values when the annotations go and the operator restarts.
life: v1
title: the count of a judge survives a replaced manifest and a restart
canary:
  analysis: {interval: 1m, threshold: 1, stepWeight: 10, maxWeight: 40}
timeline:
  - {at: 330s, deploy: v2}
  - {at: 450s, metrics: {request-success-rate: 90}}
  - {at: 565s, replace: true}
  - {at: 570s, restart: true}
until: 40m
expect: {phase: Failed, promoted: v1}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: consecutive k=3}}
