# The hook runs from 6m to 10m. The steps begin again at 9m, and take the answer of that call.
life: v1
title: users leave a fallen primary within an interval, and the pre-rollout hook is called once
hooks: {migrate: {status: 200, takes: 4m}}
canary: {analysis: {interval: 1m, stepWeights: [20, 50], webhooks: [{name: migrate, type: pre-rollout, url: "http://migrate/", timeout: 5m}]}}
world: {replicas: 4, startup: 10s}
timeline:
  - {at: 4m30s, deploy: v2}
  - {at: 6m10s, pods: {primary: down}}
  - {at: 7m30s, pods: {primary: up}}
until: 25m
expect:
  promoted: v2
  states:
    - {at: 7m2s, canaryWeight: 100}
    - {at: 8m2s, canaryWeight: 0}
    - {at: 9m50s, canaryWeight: 0}
    - {at: 10m10s, canaryWeight: 20}
