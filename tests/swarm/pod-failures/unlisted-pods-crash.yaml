life: v1
title: a version that keeps crashing is not promoted while the list of pods fails
canary: {analysis: {interval: 60s, threshold: 2, stepWeights: [20, 40, 60]}}
world: {replicas: 4}
until: 1500s
expect: {promoted: v1, phase: Failed, event: while its pods cannot be listed}
timeline:
- {at: 100s, deploy: v2}
- {at: 100s, fail: read Pod}
- {at: 200s, pods: {canary: crash-one}}
- {at: 260s, pods: {canary: crash-one}}
- {at: 320s, pods: {canary: crash-one}}
