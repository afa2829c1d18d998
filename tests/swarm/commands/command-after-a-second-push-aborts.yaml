life: v1
title: an abort stops the push that has just replaced a running release
canary: {analysis: {interval: 1m}}
world: {replicas: 4, startup: 45s}
timeline:
  - {at: 5m10s, deploy: v2}
  - {at: 7m10s, deploy: v3}
  - {at: 7m15s, command: abort}
until: 20m
expect: {phase: Failed, promoted: v1, inSync: Rejected, states: [{at: 7m40s, phase: Failed, inSync: Rejected}]}
