# Somebody has scaled the target up, which runs the promoted version.
life: v1
title: a paused Canary at rest still moves users to the pods that are left
timeline:
  - {at: 45s, scale: 2}
  - {at: 55s, command: pause}
  - {at: 75s, pods: {primary: down}}
  - {at: 5m, pods: {primary: up}}
expect:
  states: [{at: 90s, canaryWeight: 100}]
  canaryWeight: 0
