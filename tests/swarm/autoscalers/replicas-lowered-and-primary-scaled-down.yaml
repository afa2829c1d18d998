life: v1
title: lowered replicas do not undo a later scale-down of the primary
world: {replicas: 10, startup: 20s}
timeline:
  - {at: 3m, deploy: v2}
  - {at: 10m, scale: 6}
  - {at: 15m, scale: {primary: 2}}
until: 30m
expect: {promoted: v2, primaryPods: 2}
