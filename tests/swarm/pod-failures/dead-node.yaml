life: v1
title: the pod of a dead node is replaced after five minutes
world: {replicas: 4, startup: 30s}
timeline:
  - {at: 2m, pods: {primary: dead-node}}
expect: {starts: 9, states: [{at: 2m1s, serving: 3}, {at: 7m25s, serving: 3}, {at: 7m35s, serving: 4}]}
