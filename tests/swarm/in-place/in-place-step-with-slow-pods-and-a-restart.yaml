life: v1
title: a new process counts a step's time from when its last pod became ready
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 1, stepWeights: [10, 20]}}
world: {replicas: 10, startup: 55s}
timeline:
  - {at: 2m, deploy: v2}
  # The second pod is ready at 4m53s. The version fails under the load of that step.
  - {at: 4m55s, restart: true}
  - {at: 5m10s, metrics: {request-success-rate: 50}}
until: 15m
expect: {phase: Failed, promoted: v1}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
