life: v1
title: a rollback after the steps have begun again is not blamed on the watch
canary: {analysis: {interval: 1m, stepWeights: [50]}}
world: {replicas: 2}
timeline:
  - {at: 150s, deploy: v2}
  - {at: 6m5s, metrics: {request-success-rate: none}}
until: 30m
expect: {phase: Failed, event: "rolled back at 50% of the traffic: no check", states: [{at: 6m, canaryWeight: 100}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/watch: 10m}}}
