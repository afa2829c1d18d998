life: v1
title: each pod of a crash loop is waited for, and a primary that recovers gets the traffic
canary: {provider: "istio", progressDeadlineSeconds: 600, analysis: {interval: 60s, threshold: 2, stepWeights: [25, 50, 75]}}
world: {replicas: 4, startup: 10s}
until: 1500s
expect: {canaryWeight: 0, canaryPods: 0, states: [{at: 1290s, canaryWeight: 100}], outage: {below: 75s}}
timeline:
- {at: 490s, deploy: v2}
- {at: 670s, pods: {primary: down}}
- {at: 670s, metrics: {request-success-rate: 97}}
- {at: 895s, pods: {primary: up}}
- {at: 895s, pods: {primary: 1}}
- {at: 905s, pods: {primary: down}}
- {at: 955s, pods: {primary: up}}
- {at: 955s, pods: {primary: 1}}
- {at: 965s, pods: {primary: down}}
- {at: 1300s, pods: {primary: up}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {minReadySeconds: 30}}
