life: v1
title: a revert takes the users back as quickly as any other push
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline: [{at: 9m50s, deploy: v2}, {at: 14m5s, deploy: v1}]
until: 20m
expect: {phase: Succeeded, promoted: v1, states: [{at: 14m4s, canaryWeight: 25}, {at: 14m6s, canaryWeight: 0}]}
