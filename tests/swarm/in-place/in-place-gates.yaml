# Both waits are longer than the Deployment's own deadline.
life: v1
title: confirm-rollout holds all pods, and pre-rollout has those of the first step
canary: {provider: kubernetes, analysis: {webhooks: [{name: office, type: confirm-rollout, url: 'http://office/'},
  {name: smoke, type: pre-rollout, url: 'http://smoke/', timeout: 1m}]}}
world: {replicas: 5, startup: 3s}
hooks: {office: closed, smoke: {takes: 45s}}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 2m, open: office}
until: 4m
expect:
  phase: Succeeded
  promoted: v2
  rollout: done
  never: {rollout: failed}
  states:
    - {at: 119s, phase: Waiting, canaryPods: 0, rollout: waiting}
    - {at: 145s, statusWeight: 0, canaryPods: 1, canaryWeight: {above: 0}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {progressDeadlineSeconds: 30}}
