life: v1
title: a fix that a person promotes has all users as soon as its pods are ready
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline: [{at: 9m50s, deploy: v2}, {at: 10m10s, command: promote}]
until: 20m
expect: {phase: Succeeded, promoted: v2, outage: 0s, states: [{at: 11m59s, canaryWeight: 0}, {at: 12m5s, canaryWeight: 100}]}
