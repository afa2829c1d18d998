life: v1
title: a new number of pods changes both sides of a step
canary: {provider: kubernetes, analysis: {stepWeights: [50]}}
world: {replicas: 1}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 3m, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/replicas: "8"}}}}
  - {at: 5m, command: promote}
until: 10m
expect:
  promoted: v2
  primaryPods: 8
  states: [{at: 170s, canaryPods: 2, primaryPods: 2}, {at: 4m, canaryPods: 4, primaryPods: 4}]
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/replicas: "4", coalmine.dev/step-lengths: 50=manual}}}
