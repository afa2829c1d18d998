# An admission webhook refuses every write of the Canary, so no failed check can be stored.
life: v1
title: a rollback does not wait for the status
timeline:
  - {at: 55s, deploy: v2}
  - {at: 75s, fail: update Canary, status: 403}
  - {at: 75s, metrics: {request-success-rate: 10}}
until: 30m
expect:
  promoted: v1
  canaryWeight: 0
  states:
    - {at: 2m, canaryWeight: 0}
