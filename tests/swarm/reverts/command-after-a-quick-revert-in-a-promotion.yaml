# The revert has replaced the promotion of v3 before the command comes. Nobody can mean to promote v3.
life: v1
title: a promote is accepted after a quick revert has replaced a promotion
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [25, 50]}}
world: {replicas: 4, startup: 90s}
timeline:
  - {at: 3m50s, deploy: v2}
  - {at: 15m, deploy: v3}
  - {at: 20m30s, deploy: v1}
  - {at: 20m34s, command: promote}
until: 30m
expect:
  states: [{at: 20m29s, phase: Promoting}, {at: 20m33s, phase: Progressing}]
  phase: Succeeded
  promoted: v1
  event: the rest of the analysis is skipped by a person
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/quick-revert: 24h}}}
