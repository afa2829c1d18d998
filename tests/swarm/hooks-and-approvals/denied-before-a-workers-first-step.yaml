# The test fails without its preparation, so it must not be called before that.
life: v1
title: a healthy worker waits while its pre-rollout webhook is denied
canary:
  provider: kubernetes
  service: null
  analysis:
    threshold: 1
    stepWeights: [25, 50]
    webhooks:
      - {name: prepare, type: pre-rollout, url: "http://prepare/"}
      - {name: test, type: rollout, url: "http://test/"}
world: {replicas: 4}
hooks: {prepare: denied, test: 500}
timeline:
  - {at: 2m, deploy: v2}
  - {at: 40m, hook: {prepare: open, test: open}}
until: 60m
expect:
  phase: Succeeded
  states: [{at: 39m, phase: Progressing, held: Denied, failedChecks: 0}]
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
