life: v1
title: a second try keeps the replicas that came with its version
canary: {progressDeadlineSeconds: 60}
world: {replicas: 4}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 55s, scale: 10}
  - {at: 75s, metrics: {request-success-rate: {error: away}}}
  - {at: 5m, metrics: {request-success-rate: 100}}
until: 20m
expect: {promoted: v2, primaryPods: 10}
