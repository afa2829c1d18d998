life: v1
title: a new pod that exists but is not ready stops no old pod
canary: {provider: kubernetes, progressDeadlineSeconds: 180}
world: {replicas: 4, startup: 3s}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 35500ms, pods: {canary: down}}
until: 8m
expect: {phase: Failed, starts: 5}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 1}}}}
