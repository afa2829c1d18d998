life: v1
title: a short outage of a dependency does not cost production its pods
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 10, startup: 90s}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 7m, pods: {primary: down}}
  - {at: 7m, pods: {canary: down}}
  - {at: 7m30s, pods: {canary: up}}
  - {at: 7m32s, pods: {primary: up}}
until: 30m
expect:
  promoted: v2
  states: [{at: 7m35s, serving: {above: 7}}, {at: 8m55s, serving: {above: 7}}]
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
