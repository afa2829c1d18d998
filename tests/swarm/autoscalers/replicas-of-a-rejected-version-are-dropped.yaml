life: v1
title: the replicas that came with a rejected version do not reach the next one
world: {replicas: 4}
metrics: {request-success-rate: {versions: {v2: 50, default: 100}}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 55s, scale: 10}
  - {at: 5m, deploy: v3}
until: 12m
expect: {promoted: v3, primaryPods: 4}
