life: v1
title: a flawless version waits for its approval
seed: 1
canary: {analysis: {interval: 1m, threshold: 2, stepWeights: [20, 50], webhooks: [{name: gate, type: confirm-promotion, url: "http://gate.test/"}]}}
world: {replicas: 2, traffic: 5}
timeline:
  - {at: 1m, close: gate}
  - {at: 5m, deploy: v2}
  - {at: 2h, open: gate}
until: 150m
expect: {promoted: v2}
