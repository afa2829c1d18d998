life: v1
title: one pod is released with room for two
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [50]}}
world: {replicas: 1, startup: 10s}
timeline: [{at: 2m, quota: 2}, {at: 150s, deploy: v2}]
until: 15m
expect: {phase: Succeeded, promoted: v2, primaryPods: 1, outage: 0}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
