life: v1
title: when the guard returns, pods that wait for minReadySeconds serve until the old ones do
canary: {provider: kubernetes, analysis: {interval: 60s, threshold: 1, maxWeight: 10, stepWeight: 10}}
timeline:
  - {at: 300s, scale: 0}
  - {at: 359s, deploy: v2}
  - {at: 410s, guard: gone}
  - {at: 525s, scale: 4}
  - {at: 526300ms, guard: back}
expect: {states: [{at: 527s, serving: 4}]}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {minReadySeconds: 38}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/window: 'Thu 0:09-1'}}}
