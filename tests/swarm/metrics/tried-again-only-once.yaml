# The source fails whenever the new version has users.
life: v1
title: a source that fails again does not release a version for ever
canary: {progressDeadlineSeconds: 60}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 75s, metrics: {request-success-rate: {error: starting}}}
  - {at: 5m, metrics: {request-success-rate: none}}
  - {at: 5m15s, metrics: {request-success-rate: {error: starting}}}
  - {at: 10m, metrics: {request-success-rate: 100}}
until: 30m
expect:
  phase: Failed
  promoted: v1
  states:
    - {at: 5m30s, phase: Progressing}
