life: v1
title: with replica-based steps, a second deploy stops no healthy pod before its replacement is ready
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [50], webhooks: [{name: go, type: confirm-promotion, url: "http://gate/go"}]}}
world: {replicas: 8, startup: 2m}
hooks: {go: closed}
timeline:
  - {at: 4m50s, deploy: v2}
  - {at: 12m5s, deploy: v3}
until: 17m
expect: {states: [{at: 12m, statusWeight: 50}, {at: 13m20s, serving: {above: 6}}, {at: 14m, serving: {above: 6}}, {at: 14m20s, serving: {above: 7}}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
