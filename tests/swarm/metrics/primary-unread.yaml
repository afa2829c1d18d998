life: v1
title: a query about the primary fails beside an empty answer
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [20, 50]}}
world: {replicas: 2}
timeline:
  - {at: 1m, metrics: {request-success-rate: {versions: {v1: {error: busy}, v2: none}}}}
  - {at: 5m, deploy: v2}
  - {at: 12m, metrics: {request-success-rate: 100}}
until: 30m
expect: {promoted: v2, never: {phase: Failed}, event: asking about the primary}
