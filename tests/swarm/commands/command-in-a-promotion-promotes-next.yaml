life: v1
title: a promote means the push that waits behind a promotion
canary: {analysis: {interval: 1m}}
world: {replicas: 4, startup: 45s}
metrics: {request-success-rate: 50}
timeline:
  - {at: 5m10s, deploy: v2}
  - {at: 5m15s, command: promote}
  - {at: 7m, deploy: v3}
  - {at: 7m5s, command: promote}
until: 25m
expect: {phase: Succeeded, promoted: v3, states: [{at: 7m, phase: Promoting}]}
