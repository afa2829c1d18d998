# As routes/refused-route.yaml, and somebody aborts.
life: v1
title: an abort needs nothing but the weights of the route as it stands
timeline:
  - {at: 55s, deploy: v2}
  - {at: 85s, edit: {service: {timeout: 15 s}}}
  - {at: 85s, fail: update VirtualService, holds: 15 s, status: 422}
  - {at: 87s, command: abort}
until: 1h
expect:
  promoted: v1
  states:
    - {at: 100s, canaryWeight: 0}
