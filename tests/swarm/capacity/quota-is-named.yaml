life: v1
title: a quota that keeps pods from starting is named in the wait and in the rollback
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 5m, quota: 8}
  - {at: 9m50s, deploy: v2}
rules: [weights stay in the step table]  # the others expect every pod to start
until: 45m
expect:
  phase: Failed
  held: nothing
  event: exceeded quota
  states: [{at: 13m, held: "exceeded quota"}]
