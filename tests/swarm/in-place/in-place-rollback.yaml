life: v1
title: old pods return first, and the verdict survives scaling until the revert
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 55s, metrics: {request-success-rate: 10}}
  - {at: 90s, scale: 8}
  - {at: 2m, undo: canary}
until: 3m
expect:
  applied: v1
  promoted: v1
  rollout: done
  pods: 8
  states:
    - {at: 69s, canaryPods: 2, primaryPods: 3}
    - {at: 72s, canaryPods: 2, primaryPods: 5, rollout: waiting}
    - {at: 76s, phase: Failed, canaryPods: 0, rollout: failed}
    - {at: 110s, primaryPods: 8, canaryPods: 0, rollout: failed}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{port: 80}]}}
