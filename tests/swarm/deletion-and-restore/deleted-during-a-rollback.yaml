life: v1
title: a deletion in the middle of a rollback gives the aborted version no traffic
timeline:
  - {at: 1m, deploy: v2}
  - {at: 85s, command: abort}
  - {at: 86s, delete: true}
expect: {primaryPods: 2, serving: 2, states: [{at: 84s, canaryWeight: {above: 0}}]}
