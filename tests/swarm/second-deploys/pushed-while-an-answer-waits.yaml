# The promotion fails, so all users are on the canary. The Events that answer the command are put off.
life: v1
title: a command that waits for its Events does not keep a push unjudged
canary: {progressDeadlineSeconds: 30, analysis: {threshold: 4}}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 45s, fail: create Event, status: 429, retryAfter: 60s, for: 20m}
  - {at: 51s, scale: {primary: 5}}
  - {at: 51s, pods: {primary: 2}}
  - {at: 55s, metrics: {request-success-rate: 10}}
  - {at: 79s, command: promote}
  - {at: 123s, deploy: v3}
expect:
  states:
    - {at: 123s, phase: Failed, canaryWeight: 100}
    - {at: 125s, canaryWeight: 0}
    - {at: 3m5s, phase: Progressing}
