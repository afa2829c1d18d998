life: v1
title: the verdict on a fix names the share that it had
canary: {provider: kubernetes, analysis: {interval: 60s, stepWeights: [10, 25, 50]}}
world: {replicas: 6, startup: 3s}
metrics: {request-success-rate: {versions: {v2: 70}}}
timeline:
  - {at: 130s, pods: {primary: down}}
  - {at: 135s, deploy: v2}
until: 8m
expect: {promoted: v1, event: rolled back at six of six pods (100 %), states: [{at: 160s, canaryPods: 6}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
