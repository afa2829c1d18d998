life: v1
title: a new version does not inherit the answer of a pre-rollout hook
hooks: {migrate: {status: 200, takes: 4m}}
canary: {analysis: {interval: 1m, stepWeights: [20, 50], webhooks: [{name: migrate, type: pre-rollout, url: "http://migrate/", timeout: 5m}]}}
world: {replicas: 4, startup: 10s}
timeline:
  - {at: 4m30s, deploy: v2}
  - {at: 6m10s, pods: {primary: down}}
  - {at: 7m30s, pods: {primary: up}}
  - {at: 8m30s, deploy: v3}
until: 25m
expect: {promoted: v3, states: [{at: 11m30s, canaryWeight: 0}, {at: 13m50s, phase: Progressing, canaryWeight: 0}]}
