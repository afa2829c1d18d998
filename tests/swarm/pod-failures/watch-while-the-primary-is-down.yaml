life: v1
title: a canary that stands in for the primary keeps its threshold, although it has a watch
canary: {progressDeadlineSeconds: 10, analysis: {threshold: 5, stepWeight: 4}}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 55s, pods: {primary: down}}
  - {at: 85s, metrics: {request-success-rate: 90}}
  - {at: 95s, metrics: {request-success-rate: 100}}
  - {at: 2m, pods: {primary: up}}
expect: {promoted: v2, never: {phase: Failed}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/watch: 1m}}}
