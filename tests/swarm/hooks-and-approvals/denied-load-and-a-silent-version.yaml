life: v1
title: a denied load test does not excuse a version that answers none of its users
canary: {analysis: {interval: 1m, threshold: 2, stepWeights: [20, 50], webhooks: [{name: load, type: rollout, url: "http://load/"}]}}
world: {traffic: 600}
metrics: {request-success-rate: {versions: {v2: none}}}
hooks: {load: denied}
timeline: [{at: 5m, deploy: v2}]
until: 15m
expect: {phase: Failed, canaryWeight: 0, event: no values found}
