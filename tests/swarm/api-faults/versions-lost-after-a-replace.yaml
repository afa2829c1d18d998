# The revert needs no analysis.
life: v1
title: the manifest is replaced, and the operator restarts half an hour later
canary: {analysis: {interval: 1m}}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 20m, replace: true}
  - {at: 50m, restart: true}
  - {at: 55m, metrics: {request-success-rate: 50}} # no analysis could pass now
  - {at: 1h, deploy: v1}
until: 2h
expect: {promoted: v1}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: "24h"}}
