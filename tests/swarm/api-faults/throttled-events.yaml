# The API server takes no Events for a while, and the release fails.
life: v1
title: a rollback does not wait for its Events
timeline:
  - {at: 55s, deploy: v2}
  - {at: 82s, fail: create Event, status: 429, retryAfter: 60s, for: 20m}
  - {at: 85s, metrics: {request-success-rate: 10}}
until: 1h
expect:
  promoted: v1
  states:
    - {at: 2m30s, canaryWeight: 0}
