life: v1
title: one old pod that is ready for ten seconds does not end the only working version
canary: {provider: "istio", progressDeadlineSeconds: 600, analysis: {interval: 60s, threshold: 2, stepWeights: [25, 50, 75]}}
world: {replicas: 4, startup: 10s}
until: 1500s
expect: {canaryWeight: 100, outage: {below: 75s}}
timeline:
- {at: 490s, deploy: v2}
- {at: 670s, pods: {primary: down}}
- {at: 760s, command: abort}
- {at: 895s, pods: {primary: up}}
- {at: 895s, pods: {primary: 1}}
- {at: 905s, pods: {primary: down}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {minReadySeconds: 30}}
