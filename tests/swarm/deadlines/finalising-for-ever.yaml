# The fix is released.
life: v1
title: one of ten pods crashes just after the promotion, and a fix is pushed
canary: {analysis: {interval: 1m}}
world: {replicas: 10}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 9m30s, pods: {primary: 9}}
  - {at: 30m, deploy: v3}
until: 24h
expect: {promoted: v3}
