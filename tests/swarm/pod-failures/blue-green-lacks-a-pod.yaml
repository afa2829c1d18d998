life: v1
title: blue/green, whose canary has no users, does not wait for a missing pod for ever
canary: {provider: istio, progressDeadlineSeconds: 180, analysis: {interval: 60s, threshold: 3, iterations: 1}}
world: {replicas: 5, startup: 14s}
timeline:
- {at: 377526ms, deploy: v10}
- {at: 520301ms, pods: {canary: 4}}
until: 3820s
expect: {phase: Failed}
