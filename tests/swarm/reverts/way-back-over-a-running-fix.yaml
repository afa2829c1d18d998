life: v1
title: a quick revert that replaces a running release needs only one pod start
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 24m50s, deploy: v3}
  - {at: 28m10s, deploy: v1}
until: 40m
expect:
  phase: Succeeded
  promoted: v1
  primaryPods: 8
  outage: 0s
  states: [{at: 28m9s, canaryWeight: 10}, {at: 28m11s, canaryWeight: 0}, {at: 30m50s, canaryWeight: 100}]
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
