life: v1
title: a bad value fails although the primary cannot be counted
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [20, 50]}}
world: {replicas: 2}
timeline:
  - {at: 1m, metrics: {request-success-rate: {versions: {v1: {error: busy}, v2: 50}}}}
  - {at: 5m, deploy: v2}
until: 30m
expect: {phase: Failed, event: failed checks threshold reached 3}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: anytime}}}
