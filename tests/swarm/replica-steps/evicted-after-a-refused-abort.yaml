# The abort's next try comes at 7m.
life: v1
title: an evicted canary leaves the Service while a refused abort waits for its next try
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [25]}}
world: {replicas: 4, startup: 10s}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 6m1s, fail: update Deployment, for: 34s}
  - {at: 6m1s, fail: update Service, for: 34s}
  - {at: 6m2s, command: abort}
  - {at: 6m36s, pods: {canary: preempt-one}}
expect:
  phase: Failed
  promoted: v1
  states:
    - {at: 6m35s, statusWeight: 25, serving: 4}
    - {at: 6m38s, statusWeight: 0, primaryPods: 4}
    - {at: 6m55s, serving: 4, canaryWeight: 0}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
