life: v1
title: a revert that is undone between two ticks starts no release, and an Event names retry
canary: {analysis: {interval: 1m, threshold: 1}}
timeline:
  - {at: 2m, metrics: {request-success-rate: 50}}
  - {at: 130s, deploy: v2}
  - {at: 9m, metrics: {request-success-rate: 100}}
  - {at: 10m5s, deploy: v1}
  - {at: 10m25s, deploy: v2}
  - {at: 15m, command: retry}
until: 25m
expect:
  promoted: v2
  event: has the failed version again, and no release starts. To release it, run coalmine retry
  states:
    - {at: 10m10s, inSync: Reverted}
    - {at: 14m, phase: Failed, inSync: Rejected, canaryPods: 0}
