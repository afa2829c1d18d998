life: v1
title: a promote right after a deploy promotes that version, whatever its checks say
canary: {analysis: {interval: 1m}}
world: {replicas: 4, startup: 45s}
metrics: {request-success-rate: 50}
timeline:
  - {at: 5m10s, deploy: v2}
  - {at: 5m10s, command: promote}
until: 15m
expect: {phase: Succeeded, promoted: v2}
