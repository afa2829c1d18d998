life: v1
title: a Canary that comes together with its Deployment waits for the first ReplicaSet
canary: {provider: kubernetes}
world: {replicas: 3, startup: 3s}
until: 1m
expect:
  phase: Initialized
  starts: 3
  event: starts its first pods
  never: {event: has no ReplicaSet}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
