# Somebody pauses v2 at 40 %. v3 is pushed, and fails.
life: v1
title: a version that nobody has looked at does not begin with the users of the one before
metrics: {request-success-rate: {versions: {v3: 10}}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 85s, command: pause}
  - {at: 100s, deploy: v3}
until: 1h
expect:
  canaryWeight: 0
  promoted: v1
  states:
    - {at: 2m, canaryWeight: 0}
