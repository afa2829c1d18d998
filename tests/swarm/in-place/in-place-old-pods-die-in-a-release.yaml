life: v1
title: new pods that have served alone for a minute get the pods of the dead version
canary: {provider: kubernetes, analysis: {interval: 5m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 10, startup: 20s}
timeline:
  - {at: 6m, deploy: v2}
  - {at: 7m, pods: {primary: down}}
until: 40m
expect:
  promoted: v2
  states: [{at: 7m58s, canaryPods: 1}, {at: 8m3s, canaryPods: 10}]
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
