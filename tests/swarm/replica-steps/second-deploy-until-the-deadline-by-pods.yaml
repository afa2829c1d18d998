life: v1
title: with replica-based steps, replaced pods serve until the progress deadline if no others get ready
canary: {provider: kubernetes, progressDeadlineSeconds: 300, analysis: {interval: 1m, threshold: 3, stepWeights: [50], webhooks: [{name: go, type: confirm-promotion, url: "http://gate/go"}]}}
world: {replicas: 8, startup: 2m, broken: v3}
hooks: {go: closed}
timeline:
  - {at: 4m50s, deploy: v2}
  - {at: 12m, pods: {primary: 4}}
  - {at: 12m5s, deploy: v3}
until: 19m
expect: {states: [{at: 16m50s, serving: {above: 6}}, {at: 17m15s, serving: 4}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
