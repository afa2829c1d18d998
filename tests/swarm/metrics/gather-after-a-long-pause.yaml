life: v1
title: a pause does not use max-wait up
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [40, 50]}}
world: {traffic: 10}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 6m30s, command: pause}
  - {at: 7m, traffic: 0}
  - {at: 40m, restart: true}
  - {at: 70m, traffic: 10}
  - {at: 70m, command: resume}
until: 110m
expect: {promoted: v2, never: {phase: Failed}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=40m}}}
