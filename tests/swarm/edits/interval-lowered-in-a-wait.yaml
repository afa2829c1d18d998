life: v1
title: a shorter interval does not prolong a wait
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [20, 50]}}
world: {replicas: 2, traffic: 30}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 20m, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo}, spec: {analysis: {interval: 20s}}}}
until: 40m
# The first step is at 6m. max-wait ends at 26m, and the progress deadline at 36m.
expect: {states: [{at: 35m, phase: Progressing}, {at: 37m, phase: Failed}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: threshold gather=1000 max-wait=20m}}}
