life: v1
title: blue/green is not promoted while the list of pods fails
canary: {analysis: {interval: 60s, threshold: 2, iterations: 2}}
world: {replicas: 4}
until: 1500s
expect: {promoted: v1, phase: Failed, never: {canaryWeight: 100}}
timeline:
- {at: 100s, deploy: v2}
- {at: 100s, fail: read Pod}
