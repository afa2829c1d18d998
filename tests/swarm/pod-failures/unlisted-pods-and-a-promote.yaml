life: v1
title: a person's promote does not wait for the list of pods
canary: {analysis: {interval: 60s, threshold: 2, stepWeights: [20, 40]}}
world: {replicas: 4}
until: 700s
expect: {states: [{at: 440s, promoted: v1}], promoted: v2, phase: Succeeded}
timeline:
- {at: 100s, deploy: v2}
- {at: 100s, fail: read Pod}
- {at: 450s, command: promote}
