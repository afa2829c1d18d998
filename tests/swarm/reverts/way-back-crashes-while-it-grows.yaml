life: v1
title: a crash holds a quick revert although some of its pods are not ready yet
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 4, startup: 20s}
timeline:
  - {at: 5m10s, deploy: v2}
  - {at: 20m10s, deploy: v1}
  - {at: 20m15s, pods: {canary: 2}}
  - {at: 20m40s, pods: {canary: crash}}
until: 21m30s
expect: {promoted: v2, failedChecks: 1, canaryWeight: 0}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
