life: v1
title: an abort means the push that waits behind a promotion
canary: {analysis: {interval: 1m}}
world: {replicas: 4, startup: 45s}
timeline:
  - {at: 5m10s, deploy: v2}
  - {at: 5m15s, command: promote}
  - {at: 7m, deploy: v3}
  - {at: 7m5s, command: abort}
until: 25m
expect: {phase: Failed, promoted: v2, inSync: Rejected, states: [{at: 7m, phase: Promoting}], event: waits until its release begins}
