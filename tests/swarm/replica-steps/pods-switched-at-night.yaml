# Production is meant to have no pods, so the canary is scaled to zero while the Service selects it.
life: v1
title: the pods of the morning get users without waiting for a tick
canary: {provider: kubernetes, analysis: {interval: 1m, iterations: 1}}
world: {replicas: 4}
rules: [production has the pods that were asked for, no traffic to a side without ready pods]
timeline:
  - {at: 100s, scale: {primary: 0}}
  - {at: 150s, deploy: v2}
  - {at: 15m5s, scale: {primary: 4}}
expect: {promoted: v2, states: [{at: 15m, phase: Succeeded, pods: 0}, {at: 15m7s, primaryWeight: 100}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
