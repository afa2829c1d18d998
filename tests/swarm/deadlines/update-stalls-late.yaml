# The Deployment's own deadline is long, so only the Canary's alerts.
life: v1
title: an update that stops late alerts one deadline after its last pod, whatever restarts come
canary:
  provider: istio
  analysis: {interval: 1m, threshold: 5, stepWeights: [10, 25, 50], alerts: [{name: chat, severity: error, providerRef: {name: chat}}]}
world: {replicas: 6, startup: 150s}
timeline:
  - {at: 9m40s, deploy: v2}
  - {at: 22m, quota: 3}
  - {at: 27m12s, restart: true}
  - {at: 30m12s, restart: true}
until: 36m
expect:
  alert: has waited
  states: [{at: 32m, alerts: 0}, {at: 35m30s, alerts: 1}]
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {progressDeadlineSeconds: 3600, strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
