life: v1
title: pods that fail and return do not put the alert off
canary:
  provider: istio
  analysis: {interval: 1m, threshold: 5, stepWeights: [10, 25, 50], alerts: [{name: chat, severity: error, providerRef: {name: chat}}]}
world: {replicas: 6, startup: 150s}
timeline:
  - {at: 9m40s, deploy: v2}
  - {at: 17m, pods: {primary: down}}
  - {at: 19m, pods: {primary: up}}
  - {at: 21m, pods: {primary: down}}
  - {at: 23m, pods: {primary: up}}
  - {at: 25m, pods: {primary: down}}
  - {at: 27m, pods: {primary: up}}
  - {at: 29m, pods: {primary: down}}
until: 31m
expect: {states: [{at: 30m30s, alerts: {above: 0}}]}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
