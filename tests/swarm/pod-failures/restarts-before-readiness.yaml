life: v1
title: pods that crash before a tick has seen them ready fail no check
canary: {analysis: {interval: 1m, threshold: 1, stepWeights: [10, 50]}}
world: {replicas: 4}
timeline:
  - {at: 270s, deploy: v2}
  - {at: 5m10s, pods: {canary: crash}}
  - {at: 5m30s, pods: {canary: crash}}
until: 15m
expect: {promoted: v2}
