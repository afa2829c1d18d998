life: v1
title: blue/green does not switch to a version that came during its last test
canary:
  analysis:
    iterations: 2
    interval: 30s
    threshold: 2
    metrics: [{name: request-success-rate, interval: 30s, thresholdRange: {min: 99}}]
    webhooks: [{name: test, type: rollout, url: "http://test.test/", timeout: 60s}]
world: {replicas: 4, startup: 5s}
hooks: {test: {takes: 20s}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 147s, deploy: v3, during: test}
until: 230s
expect:
  never: {canaryWeight: {above: 0}}
