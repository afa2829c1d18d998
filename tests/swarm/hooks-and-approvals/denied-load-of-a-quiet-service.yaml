life: v1
title: a quiet service outlasts the denial of its load test
canary: {analysis: {interval: 1m, threshold: 2, stepWeights: [20, 50], webhooks: [{name: load, type: rollout, url: "http://load/"}]}}
world: {traffic: 1}
hooks: {load: denied}
timeline: [{at: 5m, deploy: v2}, {at: 1h, hook: {load: open}}]
until: 100m
expect: {promoted: v2, never: {phase: Failed}}
