life: v1
title: without a surge, a second repair gets a pod beside the grown first one and the last stable pod
canary: {provider: kubernetes}
world: {replicas: 3, startup: 3s}
timeline:
  - {at: 30s, pods: {primary: down}}
  - {at: 35s, deploy: v2}
  - {at: 45s, deploy: v3}
until: 3m
expect:
  promoted: v3
  states:
    - {at: 47s, canaryPods: 1, pods: 4}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
