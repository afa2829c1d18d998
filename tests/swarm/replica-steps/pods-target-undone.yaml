life: v1
title: an undo of the target is a revert, and the primary gets its pods at once
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [50]}}
world: {replicas: 10, startup: 10s}
timeline: [{at: 150s, deploy: v2}, {at: 10m10s, undo: canary}]
until: 20m
expect: {promoted: v1, canaryPods: 0, states: [{at: 10m12s, primaryPods: 10}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/step-lengths: 50=manual}}}
