life: v1
title: with maxSurge 0, a crash-looping primary does not get the traffic
canary: {provider: kubernetes, progressDeadlineSeconds: 600, analysis: {interval: 60s, threshold: 2, stepWeights: [25, 50, 75]}}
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
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}, minReadySeconds: 30}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: "pods"}}}
