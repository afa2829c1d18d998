life: v1
title: a good version is promoted once its pods can be listed again
canary: {analysis: {interval: 60s, threshold: 2, stepWeights: [20, 40]}}
world: {replicas: 4}
until: 900s
expect: {states: [{at: 490s, promoted: v1}], promoted: v2}
timeline:
- {at: 100s, deploy: v2}
- {at: 100s, fail: read Pod, for: 400s}
