# No operator runs when somebody aborts, and somebody else then pauses.
life: v1
title: a pause does not replace an unanswered abort
canary: {analysis: {stepWeight: 5}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 90s, away: 60s}
  - {at: 120s, command: abort}
  - {at: 130s, command: pause}
until: 10m
expect:
  states:
    - {at: 200s, phase: Failed, canaryWeight: 0}
