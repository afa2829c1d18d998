life: v1
title: the reason of a rollback says that the old version was as bad
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [20, 50]}}
world: {replicas: 2}
timeline:
  - {at: 1m, metrics: {request-success-rate: 80}}
  - {at: 5m, deploy: v2}
until: 30m
expect: {phase: Failed, event: "(the old version failed too, with 80%); if that was an incident of both versions, run coalmine retry test/podinfo"}
