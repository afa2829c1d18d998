life: v1
title: a throttled write of the Canary does not keep traffic on a version that is rolled back
canary:
  provider: kubernetes
  analysis: {interval: 1m, threshold: 3, stepWeights: [20, 40, 60], webhooks: [{name: switch, type: rollback, url: "http://switch/"}]}
world: {replicas: 4, startup: 55s}
hooks: {switch: closed}
timeline:
  - {at: 200s, deploy: v2}
  - {at: 380s, open: switch}
  - {at: 419s, fail: update Canary, status: 429, retryAfter: 5s, for: 3m}
until: 15m
expect:
  phase: Failed
  states:
    - {at: 419s, canaryWeight: {above: 0}}
    - {at: 480s, canaryWeight: 0} # the old pods need 55s
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
