life: v1
title: Jobs with the target's label fail no check
canary: {analysis: {interval: 1m, threshold: 1, stepWeights: [20, 50]}}
world: {replicas: 4}
timeline:
  - {at: 270s, deploy: v2}
  - {at: 6m10s, pods: {canary: job}}
  - {at: 7m10s, pods: {canary: job}}
until: 15m
expect: {promoted: v2}
