life: v1
title: an abort during the promotion says what works instead
canary: {analysis: {interval: 1m}}
world: {replicas: 4, startup: 45s}
timeline:
  - {at: 5m10s, deploy: v2}
  - {at: 5m15s, command: promote}
  - {at: 7m, command: abort}
until: 15m
expect: {promoted: v2, event: "To go back, revert the deploy"}
