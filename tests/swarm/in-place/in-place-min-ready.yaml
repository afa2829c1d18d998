life: v1
title: minReadySeconds slows each trade, and no pod starts twice
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
timeline:
  - {at: 70s, deploy: v2}
until: 6m
expect:
  phase: Succeeded
  promoted: v2
  rollout: done
  starts: 10
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {minReadySeconds: 30}}
