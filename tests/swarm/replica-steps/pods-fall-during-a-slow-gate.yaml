life: v1
title: users leave fallen pods while a gate takes its time
hooks: {tests: {status: 200, takes: 2m}}
canary: {analysis: {interval: 1m, stepWeights: [20, 50], webhooks: [{name: tests, type: confirm-promotion, url: "http://tests/", timeout: 5m}]}}
world: {replicas: 4, startup: 10s}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 9m10s, pods: {canary: down}}
until: 30m
expect: {promoted: v1, outage: {below: 5s}}
