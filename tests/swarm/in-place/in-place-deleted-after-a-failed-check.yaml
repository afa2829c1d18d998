life: v1
title: one failed check keeps a version off; a restart does not resume it, and the next push does
canary: {provider: kubernetes, analysis: {threshold: 9, alerts: [{name: chat, severity: warn, providerRef: {name: chat}}]}}
world: {replicas: 5, startup: 3s}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 65s, delete: true}
  - {at: 100s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {annotations: {kubectl.kubernetes.io/restartedAt: now}}}}}}
  - {at: 2m, deploy: v3}
until: 4m
expect:
  rollout: done
  applied: v3
  event: kubectl -n test rollout resume deploy/podinfo
  alert: has failed a check
  states:
    - {at: 64s, phase: Progressing, failedChecks: {above: 0}}
    - {at: 119s, rollout: paused, canaryPods: 0, primaryPods: 5}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
