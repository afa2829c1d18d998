life: v1
title: the additional pods of a promotion start after the old ones are replaced
world: {replicas: 4, startup: 20s}
timeline: [{at: 55s, deploy: v2}, {at: 55s, scale: 12}]
until: 15m
expect: {promoted: v2, primaryPods: 12, states: [{at: 115s, phase: Promoting, primaryPods: 4}]}
