life: v1
title: a promoted A/B test also takes the users who do not match
canary: {analysis: {interval: 1m, iterations: 9, match: [{headers: {x-canary: {exact: "yes"}}}]}}
world: {replicas: 4, startup: 50s}
timeline: [{at: 4m50s, deploy: v2}, {at: 7m10s, command: promote}]
until: 15m
expect: {phase: Succeeded, promoted: v2, outage: 0s, states: [{at: 7m12s, primaryWeight: 0, statusWeight: 100}]}
