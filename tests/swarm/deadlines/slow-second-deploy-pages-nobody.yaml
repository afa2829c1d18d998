# Six pods of 150s start one at a time, so the update takes 15 minutes. The deadline is 10.
life: v1
title: a second deploy that keeps getting new pods does not alert
canary:
  provider: istio
  analysis: {interval: 1m, threshold: 5, stepWeights: [10, 25, 50], alerts: [{name: chat, severity: error, providerRef: {name: chat}}]}
world: {replicas: 6, startup: 150s}
timeline:
  - {at: 9m40s, deploy: v2}
  - {at: 14m30s, deploy: v3}
until: 55m
expect: {phase: Succeeded, promoted: v3, alerts: 0}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
