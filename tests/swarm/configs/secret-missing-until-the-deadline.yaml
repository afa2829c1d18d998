life: v1
title: a push that names a missing Secret begins, and fails at its deadline
canary: {progressDeadlineSeconds: 60, analysis: {alerts: [{name: chat, severity: error, providerRef: {name: chat}}]}}
timeline:
  - {at: 50s, pods: {canary: down}}
  - {at: 55s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v2", envFrom: [{secretRef: {name: db}}]}]}}}}}
until: 10m
expect:
  phase: Failed
  promoted: v1
  inSync: Rejected
  event: podinfo.test lacks Secret db
  alert: it lacks Secret db
  states: [{at: 90s, canaryPods: 2, inSync: Releasing}]
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
