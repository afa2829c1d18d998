# Production has been down for longer than the deadline. The repair is copied at 6m, and its pods need half a minute.
life: v1
title: the promotion of a repair has the whole deadline
world: {startup: 30s}
canary: {progressDeadlineSeconds: 120}
timeline:
  - {at: 100s, pods: {primary: down}}
  - {at: 5m, deploy: v2}
  - {at: 6m31s, pods: {primary: up}}
expect: {phase: Succeeded, promoted: v2, canaryWeight: 0}
