life: v1
title: an undo of the primary revives no step
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [10, 50]}}
world: {replicas: 10}
timeline: [{at: 150s, deploy: v2}, {at: 15m5s, undo: primary}]
until: 30m
expect: {promoted: v1, inSync: Diverged, primaryPods: 10, canaryPods: 0, never: {primaryPods: {above: 10}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
