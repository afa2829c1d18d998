life: v1
title: replicas that are raised after a rollback arrive at once
metrics: {request-success-rate: {versions: {v2: 50}}}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 5m, scale: 8}
expect: {phase: Failed, promoted: v1, serving: 8}
