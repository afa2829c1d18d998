life: v1
title: users on the promoted version need no checks while they wait for the primary
canary: {progressDeadlineSeconds: 60}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 45s, pods: {primary: down}}
  - {at: 65s, deploy: v1}
  - {at: 5m, pods: {primary: up}}
expect:
  states: [{at: 299s, canaryWeight: 100}, {at: 315s, canaryWeight: 0}, {at: 320s, phase: Succeeded}]
  never: {phase: Failed}
