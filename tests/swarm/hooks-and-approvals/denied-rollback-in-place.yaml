# The first pod serves before the first step, so it must be checked.
life: v1
title: in place, a bad version is rolled back while its rollback webhook is denied
canary:
  provider: kubernetes
  analysis:
    stepWeights: [25, 50]
    webhooks: [{name: own, type: rollback, url: "http://own/"}]
world: {replicas: 4}
metrics: {request-success-rate: {versions: {v2: 10}}}
hooks: {own: denied}
timeline: [{at: 2m, deploy: v2}]
until: 30m
expect: {states: [{at: 12m, phase: Failed, canaryPods: 0}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: "true"}}}
