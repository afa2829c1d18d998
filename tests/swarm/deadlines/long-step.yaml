life: v1
title: a long step keeps its length across restarts
timeline:
  - {at: 55s, deploy: v2}
  - {at: 2m3s, restart: true}
  - {at: 3m3s, restart: true}
  - {at: 4m3s, restart: true}
expect:
  promoted: v2
  states: [{at: 80s, canaryWeight: 20}, {at: 6m, canaryWeight: 20}, {at: 7m, promoted: v2}]
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/step-lengths: 20=5m}}
