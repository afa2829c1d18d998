life: v1
title: the versions before are remembered across restarts
timeline:
  - {at: 55s, deploy: v2}
  - {at: 75s, restart: true}
  - {at: 5m, restart: true}
  - {at: 6m, metrics: {request-success-rate: 50}} # no analysis could pass now
  - {at: 7m, deploy: v1}
  - {at: 9m, restart: true}
  - {at: 10m, deploy: v2}
expect:
  states: [{at: 6m, promoted: v2}, {at: 7m30s, promoted: v1}]
  phase: Failed
  promoted: v1
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 1h}}
