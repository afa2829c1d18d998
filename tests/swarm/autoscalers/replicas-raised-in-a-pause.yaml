life: v1
title: raised replicas reach a paused Canary
timeline:
  - {at: 1m, command: pause}
  - {at: 2m, scale: 8}
expect: {serving: 8, states: [{at: 135s, primaryPods: 8}]}
