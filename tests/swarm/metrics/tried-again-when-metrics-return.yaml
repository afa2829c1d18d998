# Prometheus is away for a quarter of an hour, and the operator restarts meanwhile.
life: v1
title: a release that only lacked measurements is tried again
timeline:
  - {at: 55s, deploy: v2}
  - {at: 75s, metrics: {request-success-rate: {error: starting}}}
  - {at: 14m, restart: true}
  - {at: 16m, metrics: {request-success-rate: 100}}
until: 30m
expect:
  promoted: v2
  states:
    - {at: 15m, phase: Failed, canaryWeight: 0}
