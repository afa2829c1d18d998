life: v1
title: a quota that keeps the pods of a step from starting is named
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [25, 50]}}
world: {replicas: 8, startup: 20s}
timeline:
  - {at: 5m, quota: 7}
  - {at: 9m50s, deploy: v2}
rules: [weights stay in the step table]  # the others expect every pod to start
until: 45m
expect:
  event: exceeded quota
  states: [{at: 13m, held: "exceeded quota"}]
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
