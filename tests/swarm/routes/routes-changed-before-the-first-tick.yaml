# A new process waits for the rest of the interval before its first tick. Meanwhile somebody takes the next step.
life: v1
title: routes are put right before the first tick of a new process
canary: {analysis: {interval: 1m, maxWeight: 30, stepWeight: 10}}
timeline:
  - {at: 130s, deploy: v2}
  - {at: 305s, restart: true}
  - {at: 320s, routes: {primary: 70, canary: 30}}
expect: {states: [{at: 319s, canaryWeight: 20}, {at: 322s, canaryWeight: 20}, {at: 370s, promoted: v1}], promoted: v2}
