life: v1
title: a tool that restores the primary's replicas does not make production grow
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [50]}}
world: {replicas: 10}
timeline:
  - {at: 150s, deploy: v2}
  - {at: 8m10s, scale: {primary: 10}}
  - {at: 9m10s, scale: {primary: 10}}
  - {at: 12m, command: approve}
until: 30m
expect: {promoted: v2, primaryPods: 10, states: [{at: 11m, canaryPods: 5, primaryPods: 5}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/step-lengths: 50=manual}}}
