life: v1
title: a pre-rollout hook that fails after the primary fell is a failed check
hooks: {migrate: {status: 500, takes: 4m}}
canary: {analysis: {interval: 1m, stepWeights: [20, 50], webhooks: [{name: migrate, type: pre-rollout, url: "http://migrate/", timeout: 5m}]}}
world: {replicas: 4, startup: 10s}
timeline:
  - {at: 4m30s, deploy: v2}
  - {at: 6m10s, pods: {primary: down}}
  - {at: 7m30s, pods: {primary: up}}
until: 20m
expect: {phase: Failed, promoted: v1, states: [{at: 10m10s, failedChecks: 1, canaryWeight: 0}]}
