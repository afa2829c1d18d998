life: v1
title: the Service selects a recovered primary before the canary stops
canary: {provider: kubernetes, progressDeadlineSeconds: 600, analysis: {interval: 60s, threshold: 2, stepWeights: [25, 50, 75]}}
world: {replicas: 4, startup: 10s}
until: 1500s
expect: {canaryWeight: 0, canaryPods: 0, states: [{at: 1070s, phase: Failed, canaryWeight: 100}], outage: {below: 1s}}
timeline:
- {at: 490s, deploy: v2}
- {at: 730s, pods: {primary: down}}
- {at: 730s, metrics: {request-success-rate: 97}}
- {at: 1075s, pods: {primary: up}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {minReadySeconds: 100}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: "pods"}}}
