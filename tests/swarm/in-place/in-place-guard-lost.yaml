life: v1
title: a lost guard is reported, and releases are judged again once it is back
canary: {provider: kubernetes, analysis: {alerts: [{name: chat, severity: warn, providerRef: {name: chat}}]}}
world: {replicas: 5, startup: 3s}
metrics: {request-success-rate: {versions: {v3: 10}}}
timeline:
  - {at: 30s, guard: gone}
  - {at: 35s, deploy: v2}
  - {at: 90s, guard: back}
  - {at: 2m, deploy: v3}
until: 3m
expect:
  phase: Failed
  promoted: v2
  rollout: failed
  canaryPods: 0
  states:
    - {at: 38s, alert: No admission policy holds podinfo.test}
    - {at: 80s, rollout: done, starts: 10}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
