life: v1
title: a revision that has reached its gate lets the next one wait for requests again
canary: {analysis: {interval: 1m, threshold: 2, stepWeights: [25, 50], webhooks: [{name: gate, type: confirm-promotion, url: "http://gate/"}]}}
world: {traffic: 8}
hooks: {gate: closed}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 15m, deploy: v3}
  - {at: 25m, deploy: v4}
  - {at: 35m, deploy: v5}
  - {at: 37m, open: gate}
until: 60m
expect: {promoted: v5, states: [{at: 34m, phase: WaitingPromotion}, {at: 49m, promoted: v1}]}
