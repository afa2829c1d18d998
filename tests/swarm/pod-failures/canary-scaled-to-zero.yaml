# Somebody sees the errors, and scales the new version to zero. Its pods take a minute to come back.
life: v1
title: users leave a version that a person has scaled to zero
world: {startup: 60s}
timeline:
  - {at: 4m, deploy: v2}
  - {at: 5m25s, scale: 0}
until: 1h
expect:
  outage: {below: 15s}
  states:
    - {at: 5m24s, canaryWeight: 40}
