life: v1
title: with one replica, the pod on trial is no success when the stable ReplicaSet is deleted
canary: {provider: kubernetes}
world: {replicas: 1, startup: 3s}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 44s, away: 20s}
  - {at: 50s, delete: ReplicaSet/primary}
until: 3m
expect:
  phase: Succeeded
  promoted: v2
  rollout: done
  states:
    - {at: 55s, primaryPods: 0, canaryPods: 1, rollout: waiting}
    - {at: 70s, primaryPods: 1, canaryPods: 1, rollout: waiting}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
