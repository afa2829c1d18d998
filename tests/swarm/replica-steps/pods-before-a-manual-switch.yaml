life: v1
title: the pods of the switch do not start while a person decides
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [10, 100]}}
world: {replicas: 20}
timeline: [{at: 150s, deploy: v2}, {at: 20m, command: approve}]
until: 40m
expect: {promoted: v2, primaryPods: 20, states: [{at: 19m, primaryPods: 18, canaryPods: 2}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/step-lengths: 10=manual}}}
