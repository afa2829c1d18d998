life: v1
title: with replica-based steps, pods that have failed a check leave within a minute of the next deploy
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [50], webhooks: [{name: go, type: confirm-promotion, url: "http://gate/go"}]}}
world: {replicas: 8, startup: 2m}
hooks: {go: closed}
timeline:
  - {at: 4m50s, deploy: v2}
  - {at: 11m, metrics: {request-success-rate: {versions: {v2: 50, default: 100}}}}
  - {at: 12m5s, deploy: v3}
until: 17m
expect: {states: [{at: 12m4s, failedChecks: {above: 0}}, {at: 13m10s, serving: 4}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
