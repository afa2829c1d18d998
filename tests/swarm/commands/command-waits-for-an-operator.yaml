life: v1
title: a command that no operator hears at once still means the version just deployed
canary: {analysis: {interval: 1m}}
world: {replicas: 4, startup: 45s}
metrics: {request-success-rate: 50}
timeline:
  - {at: 5m, away: 3m}
  - {at: 5m10s, deploy: v2}
  - {at: 5m15s, command: promote}
until: 20m
expect: {phase: Succeeded, promoted: v2}
