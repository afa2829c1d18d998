life: v1
title: the replicas of a second push reach production
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [10, 30, 50]}}
world: {replicas: 4}
timeline: [{at: 150s, deploy: v2}, {at: 5m20s, deploy: v3}, {at: 5m20s, scale: 12}]
until: 25m
expect: {promoted: v3, primaryPods: 12, states: [{at: 7m30s, canaryPods: {below: 3}}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
