life: v1
title: a promotion that trades slow pods one at a time does not alert
canary:
  provider: kubernetes
  analysis: {interval: 1m, threshold: 5, stepWeights: [10, 25, 50], alerts: [{name: chat, severity: error, providerRef: {name: chat}}]}
world: {replicas: 6, startup: 150s}
timeline:
  - {at: 9m40s, deploy: v2}
until: 40m
expect: {phase: Succeeded, promoted: v2, alerts: 0}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
