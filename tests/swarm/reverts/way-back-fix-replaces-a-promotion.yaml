# The users wait a minute for the primary's pods, and then one pod start for the fix.
life: v1
title: a fix that a person promotes does not wait for the promotion before it
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 16m35s, deploy: v3}
  - {at: 16m38s, command: promote}
until: 30m
expect:
  phase: Succeeded
  promoted: v3
  outage: 0s
  states: [{at: 16m34s, phase: Promoting, promoted: v2}, {at: 16m40s, event: promote asked for by}, {at: 19m45s, promoted: v3, canaryWeight: 100}]
