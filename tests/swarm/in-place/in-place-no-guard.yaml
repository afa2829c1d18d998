life: v1
title: nothing is taken over without the guard
canary: {provider: kubernetes, analysis: {alerts: [{name: chat, severity: warn, providerRef: {name: chat}}]}}
world: {replicas: 5, startup: 3s}
timeline:
  - {at: 0s, guard: gone}
until: 1m
expect:
  promoted: ''
  event: inPlace.enabled
  alert: No admission policy
  rollout: done
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
