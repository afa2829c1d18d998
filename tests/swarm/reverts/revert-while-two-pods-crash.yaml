# The revert reaches the primary.
life: v1
title: a promoted version crashes two of its ten pods, and is reverted
canary: {analysis: {interval: 1m}}
world: {replicas: 10}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 20m, pods: {primary: 8}}
  - {at: 25m, deploy: v1}
  - {at: 40m, command: promote}
until: 6h
expect: {promoted: v1}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: "24h"}}
