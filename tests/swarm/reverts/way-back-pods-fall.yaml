life: v1
title: users return to the primary when the pods of a promoted fix fall
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline: [{at: 9m50s, deploy: v2}, {at: 10m10s, command: promote}, {at: 12m30s, pods: {canary: down}}, {at: 13m, pods: {canary: up}}]
until: 20m
expect: {phase: Succeeded, states: [{at: 12m29s, canaryWeight: 100}, {at: 12m31s, canaryWeight: 0}, {at: 14m30s, canaryWeight: 0}]}
