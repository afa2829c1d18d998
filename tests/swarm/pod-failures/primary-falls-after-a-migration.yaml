# The migration runs from 6m to 8m, and the test until 10m. A second call of either takes 2m.
life: v1
title: a primary that falls during the second pre-rollout hook repeats neither hook
hooks: {migrate: {status: 200, takes: 2m}, smoke: {status: 200, takes: 2m}}
canary:
  analysis:
    interval: 1m
    stepWeights: [20, 50]
    webhooks:
      - {name: migrate, type: pre-rollout, url: "http://migrate/", timeout: 5m}
      - {name: smoke, type: pre-rollout, url: "http://smoke/", timeout: 5m}
world: {replicas: 4, startup: 10s}
timeline:
  - {at: 4m30s, deploy: v2}
  - {at: 8m10s, pods: {primary: down}}
  - {at: 9m30s, pods: {primary: up}}
until: 20m
expect: {promoted: v2, states: [{at: 9m, canaryWeight: 100}, {at: 11m30s, canaryWeight: 20}]}
