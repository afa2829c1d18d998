life: v1
title: users leave a fallen primary while the status cannot tell of its promotion
timeline:
  - {at: 35s, deploy: v2}
  - {at: 65s, fail: update Canary, status: 500, for: 2m}
  - {at: 75s, pods: {primary: down}}
  - {at: 4m, pods: {primary: up}}
expect:
  states: [{at: 74s, phase: Progressing, promoted: v2}, {at: 85s, canaryWeight: 100}]
  phase: Succeeded
  canaryWeight: 0
