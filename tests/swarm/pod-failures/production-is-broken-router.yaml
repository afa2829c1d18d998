# Plays each row of docs/operations/production-is-broken.md. A command follows its deploy by a second.
life: v1
title: "router: the advice for an incident keeps enough pods serving"
canary: {provider: istio, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50, 60]}}
world: {replicas: 8, startup: 45s}
timeline:
  - {at: 5m10s, deploy: v2}
  - {at: 8m10s, command: abort}  # in mid-release
  - {at: 10m, deploy: v1}
  - {at: 15m10s, deploy: v3}
  - {at: 15m11s, command: promote}
  - {at: 16m30s, deploy: v1}  # during the promotion
  - {at: 25m10s, deploy: v4}
  - {at: 25m11s, command: promote}
  - {at: 35m10s, deploy: v1}  # after the promotion
  - {at: 35m11s, command: promote}
  - {at: 45m10s, deploy: v5}
  - {at: 48m10s, command: abort}  # with a fix
  - {at: 48m11s, deploy: v6}
  - {at: 48m12s, command: promote}
until: 58m
expect:
  promoted: v6
  serving: 8
  outage: 0s
  states:
    - {at: 8m9s, phase: Progressing, statusWeight: {above: 0}}
    - {at: 9m20s, phase: Failed, promoted: v1, serving: 8}
    - {at: 16m29s, phase: Promoting, promoted: v3, serving: {above: 5}}
    - {at: 16m40s, serving: {above: 5}}
    - {at: 17m30s, promoted: v1, serving: {above: 5}}
    - {at: 22m, inSync: Promoted, promoted: v1, serving: 8}
    - {at: 35m, phase: Succeeded, promoted: v4, serving: 8}
    - {at: 36m5s, phase: Promoting, promoted: v1, serving: {above: 5}}
    - {at: 42m, inSync: Promoted, promoted: v1, serving: 8}
    - {at: 48m40s, serving: {above: 5}}
    - {at: 50m15s, promoted: v6, serving: {above: 5}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {}}}
