life: v1
title: a step lasts an interval, however long the test before it took
canary:
  analysis:
    interval: 1m
    threshold: 1
    stepWeights: [20]
    webhooks: [{name: smoke, type: pre-rollout, url: "http://tester/", timeout: 3m}]
hooks: {smoke: {status: 200, takes: 70s}}
timeline:
  - {at: 110s, deploy: v2}
  - {at: 4m15s, metrics: {request-success-rate: 50}}
until: 20m
expect: {promoted: v1, phase: Failed}
