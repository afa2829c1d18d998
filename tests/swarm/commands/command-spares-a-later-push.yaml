life: v1
title: an abort that no operator hears at once does not stop a later push
canary: {analysis: {interval: 1m}}
world: {replicas: 4, startup: 45s}
timeline:
  - {at: 5m, away: 3m}
  - {at: 5m10s, deploy: v2}
  - {at: 5m15s, command: abort}
  - {at: 6m, deploy: v3}
until: 25m
expect: {phase: Succeeded, promoted: v3, event: Did not abort}
