life: v1
title: a new process takes traffic from a version that nobody has analysed
canary: {provider: istio, progressDeadlineSeconds: 600, analysis: {interval: 5m, threshold: 2, stepWeights: [25, 50]}}
world: {replicas: 8, startup: 10s}
metrics: {request-success-rate: {versions: {bad: 50, default: 100}}}
until: 3000s
expect: {promoted: v1, states: [{at: 1225s, canaryWeight: 0}]}
timeline:
- {at: 400s, deploy: v2}
- {at: 1205s, restart: true}
- {at: 1220s, deploy: bad}
