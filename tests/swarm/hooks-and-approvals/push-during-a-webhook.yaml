life: v1
title: another version is pushed while a test runs
hooks: {tests: {status: 200, takes: 2m}}
canary: {analysis: {interval: 1m, threshold: 2, stepWeights: [20, 50], webhooks: [{name: tests, type: rollout, url: "http://tests/", timeout: 5m}]}}
world: {replicas: 4, startup: 10s}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 10m10s, deploy: v3}
until: 30m
expect: {states: [{at: 10m9s, canaryWeight: 50}, {at: 10m11s, canaryWeight: 0}]}
