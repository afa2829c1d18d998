life: v1
title: a release while production is at zero ends, and leaves it there
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [10, 50]}}
world: {replicas: 4}
timeline: [{at: 100s, scale: {primary: 0}}, {at: 150s, deploy: v2}]
until: 25m
expect: {phase: Succeeded, promoted: v2, primaryPods: 0, canaryPods: 0}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
