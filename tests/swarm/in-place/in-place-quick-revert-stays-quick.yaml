life: v1
title: in place, a healthy quick revert does not wait for a long interval
canary: {provider: kubernetes, analysis: {interval: 5m, threshold: 2, stepWeights: [20, 50]}}
world: {replicas: 4, startup: 10s}
timeline:
  - {at: 10m, deploy: v2}
  - {at: 36m, deploy: v1}
until: 40m
expect: {states: [{at: 35m, promoted: v2}, {at: 36m45s, phase: Promoting}, {at: 37m10s, phase: Succeeded, promoted: v1}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h, coalmine.dev/in-place: 'true'}}}
