life: v1
title: the last check of a quiet service is a planned wait of 15 minutes, across a restart
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [20, 50]}}
world: {traffic: 6}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 14m, restart: true}
until: 40m
expect:
  phase: Succeeded
  states:
    - {at: 20m, phase: Progressing, canaryWeight: 50, failedChecks: 0, held: MoreRequests}
    - {at: 26m, phase: Succeeded}
