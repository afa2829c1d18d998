# Production was scaled down under way, the operator restarts, and the cluster has no room to scale it up again.
life: v1
title: users wait for pods for a minute at most
world: {replicas: 6}
canary: {analysis: {stepWeight: 5}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 75s, scale: {primary: 2}}
  - {at: 75s, pods: {primary: 2}}
  - {at: 82s, restart: true}
  - {at: 100s, command: abort}
until: 30m
expect:
  states:
    - {at: 150s, canaryWeight: {above: 0}, primaryPods: 6}
    - {at: 161s, canaryWeight: 0}
    - {at: 166s, phase: Failed}
