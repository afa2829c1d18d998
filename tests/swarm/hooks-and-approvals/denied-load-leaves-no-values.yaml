life: v1
title: a blue/green version without its load test keeps its step beyond the deadline
canary:
  analysis:
    iterations: 3
    webhooks:
      - {name: load, type: rollout, url: "http://load/"}
metrics: {request-success-rate: {versions: {v2: none}}}
hooks: {load: open}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 75s, hook: {load: denied}}
  - {at: 40m, hook: {load: open}}
  - {at: 40m, metrics: {request-success-rate: 100}}
until: 60m
expect:
  phase: Succeeded
  states:
    - {at: 39m, phase: Progressing, failedChecks: 0, held: Denied}
