life: v1
title: the canary keeps its pods for five seconds after its users have left
timeline:
  - {at: 35s, deploy: v2}
  - {at: 65s, command: abort}
expect:
  states: [{at: 69s, canaryWeight: 0, canaryPods: 2}, {at: 72s, canaryPods: 0, phase: Failed}]
