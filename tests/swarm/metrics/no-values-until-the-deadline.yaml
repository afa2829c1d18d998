life: v1
title: a version that answers nobody ends at the deadline, if chance still explains that
seed: 620248
canary: {provider: istio, progressDeadlineSeconds: 120, analysis: {interval: 60s, threshold: 5, maxWeight: 20, stepWeight: 10}}
world: {replicas: 2, startup: 3s, traffic: 4}
metrics: {request-success-rate: {versions: {v2: none}}}
timeline:
- {at: 204131ms, deploy: v2}
until: 26m
expect: {phase: Failed, promoted: v1, event: no check was completed}
