life: v1
title: a new process takes traffic from a canary without pods
canary: {provider: istio, progressDeadlineSeconds: 600, analysis: {interval: 5m, threshold: 2, stepWeights: [25, 50]}}
world: {replicas: 8, startup: 10s}
until: 3000s
expect: {promoted: v1, states: [{at: 1225s, canaryWeight: 0}]}
timeline:
- {at: 400s, deploy: v2}
- {at: 1205s, restart: true}
- {at: 1220s, pods: {canary: down}}
