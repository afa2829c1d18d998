life: v1
title: the primary gets its pods back before the traffic leaves a version at 80%
canary: {provider: kubernetes, analysis: {maxWeight: 80, stepWeight: 40, webhooks: [{name: gate, type: confirm-promotion, url: "http://gate.test/"}]}}
hooks: {gate: 403}
world: {replicas: 10, startup: 30s}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 15m, delete: true}
expect:
  promoted: v1
  primaryPods: 10
  serving: 10
  states: [{at: 899s, primaryPods: 2}, {at: 905s, serving: {above: 9}}, {at: 920s, serving: {above: 9}}, {at: 935s, serving: {above: 9}}]
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
