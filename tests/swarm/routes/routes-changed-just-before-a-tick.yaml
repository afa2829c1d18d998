# The share is exactly one step more, as if the status of a step had been lost in a crash.
life: v1
title: a step that somebody else takes just before a tick does not count
canary: {analysis: {maxWeight: 60}}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 59800ms, routes: {primary: 60, canary: 40}}
expect:
  states: [{at: 59s, canaryWeight: 20}, {at: 65s, canaryWeight: 40}]
  promoted: v2
