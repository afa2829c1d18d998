# A proxy before the API server answers the write that sends all users back: come again in two hours.
life: v1
title: a rollback is tried again within a minute, whatever Retry-After says
timeline:
  - {at: 55s, deploy: v2}
  - {at: 85s, metrics: {request-success-rate: 10}}
  - {at: 85s, fail: update VirtualService, status: 429, retryAfter: 2h, times: 1}
until: 1h
expect:
  promoted: v1
  states:
    - {at: 4m, canaryWeight: 0}
