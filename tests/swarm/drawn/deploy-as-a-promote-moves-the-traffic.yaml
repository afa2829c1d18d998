life: v1
title: a deploy comes just as a person's promote moves all traffic
seed: 910979
canary: {service: {port: 80, gatewayRefs: [{name: gateway, namespace: mesh}]}, provider: gatewayapi:v1, progressDeadlineSeconds: 120, analysis: {interval: 60s, threshold: 3, maxWeight: 30, stepWeight: 10}}
world: {replicas: 3, startup: 14s}
timeline:
- {at: 199073ms, deploy: v2}
- {at: 293618ms, command: promote}
- {at: 293623ms, request: 16, deploy: v5}
until: 1793s
