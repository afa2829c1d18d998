life: v1
title: a revert cancels a release that is paused
timeline:
  - {at: 35s, deploy: v2}
  - {at: 55s, command: pause}
  - {at: 2m, deploy: v1}
  - {at: 5m, deploy: v3}
expect:
  states: [{at: 119s, canaryWeight: 20}, {at: 135s, phase: Succeeded, canaryWeight: 0}]
  promoted: v1 # the pause goes on, so v3 waits
