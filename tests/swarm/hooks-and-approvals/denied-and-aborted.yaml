# The wait outlasts every deadline, and a restart of the operator.
life: v1
title: an abort ends a release whose load test is denied
canary:
  analysis:
    webhooks:
      - {name: load, type: rollout, url: "http://load/"}
hooks: {load: denied}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 20m, restart: true}
  - {at: 40m, command: abort}
until: 60m
expect:
  phase: Failed
  states:
    - {at: 39m, phase: Progressing, failedChecks: 0}
