life: v1
title: a fix is promoted without a watch over a primary that never gets all of its pods back
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 30s}
timeline:
  - {at: 8m, pods: {primary: down}}
  - {at: 9m50s, deploy: v2}
  - {at: 12m50s, pods: {primary: up}}
  - {at: 12m50s, pods: {primary: 7}}
until: 28m
expect: {promoted: v2, states: [{at: 14m5s, canaryWeight: 100}, {at: 21m, canaryWeight: 100}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/watch: 2m}}}
