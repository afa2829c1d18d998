life: v1
title: evictions for the sake of a node fail no check
canary: {analysis: {interval: 1m, stepWeight: 10, maxWeight: 50, threshold: 1}}
world: {replicas: 3}
timeline:
  - {at: 10m, deploy: v2}
  - {at: 12m30s, pods: {canary: preempt-one}}
  - {at: 14m30s, pods: {canary: preempt-one}}
until: 25m
expect: {promoted: v2}
