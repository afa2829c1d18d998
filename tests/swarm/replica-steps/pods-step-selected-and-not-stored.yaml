life: v1
title: a new process gives a step by pods its time, although the status lacks it
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 1, stepWeights: [10, 50]}}
world: {replicas: 10}
timeline:
  - {at: 110s, deploy: v2}
  - {at: 3m55s, fail: update Canary, for: 10s}
  - {at: 4m5s, restart: true}
  # The version fails under the load of the last step.
  - {at: 4m20s, metrics: {request-success-rate: 50}}
until: 15m
expect: {phase: Failed, promoted: v1}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
