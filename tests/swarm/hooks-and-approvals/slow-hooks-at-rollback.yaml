# The rollback switch and the event hook take a long time from the last failed check on.
life: v1
title: a rollback waits for no hook
canary:
  analysis:
    webhooks:
      - {name: switch, type: rollback, url: "http://switch/", timeout: 5m}
      - {name: log, type: event, url: "http://log/", timeout: 5m}
hooks: {switch: closed}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 75s, metrics: {request-success-rate: 10}}
  - {at: 95s, hook: {switch: {status: 403, takes: 4m}, log: {status: 200, takes: 4m}}}
until: 30m
expect:
  phase: Failed
  states:
    - {at: 102s, canaryWeight: 0}
