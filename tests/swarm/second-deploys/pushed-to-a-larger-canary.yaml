# v3 replaces the canary's six pods, so only five are ready when the users begin to wait for the primary.
life: v1
title: the primary gets as many pods as the canary had before a push
canary: {analysis: {iterations: 1}}
world: {replicas: 3, startup: 5s}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 45s, scale: 6}
  - {at: 78s, deploy: v3}
expect:
  states: [{at: 77s, canaryWeight: 100, primaryPods: 3}, {at: 95s, canaryWeight: 0, primaryPods: 6}]
