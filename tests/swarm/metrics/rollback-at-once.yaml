life: v1
title: the check that uses up the threshold rolls back, also after a restart
canary: {analysis: {interval: 1m}}
metrics: {request-success-rate: 90}
timeline:
  - {at: 170s, deploy: v2}
  - {at: 5m30s, restart: true}
expect:
  states: [{at: 5m45s, failedChecks: 1, canaryWeight: 20}, {at: 6m30s, phase: Failed, canaryWeight: 0}]
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/rollback: at-once}}
