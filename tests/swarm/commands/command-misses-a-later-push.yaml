life: v1
title: a promote that no operator hears at once does not promote a later push
canary: {analysis: {interval: 1m}}
world: {replicas: 4, startup: 45s}
metrics: {request-success-rate: 50}
timeline:
  - {at: 5m, away: 3m}
  - {at: 5m10s, deploy: v2}
  - {at: 5m15s, command: promote}
  - {at: 6m, deploy: v3}
until: 20m
expect: {phase: Failed, promoted: v1, event: Did not promote}
