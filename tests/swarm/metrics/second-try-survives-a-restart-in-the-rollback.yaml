life: v1
title: a restart in a rollback for lack of requests keeps the second try
canary: {progressDeadlineSeconds: 180, analysis: {interval: 1m, threshold: 3, stepWeights: [20, 40, 60]}}
world: {replicas: 4, startup: 40s}
timeline:
  - {at: 200s, deploy: v2}
  - {at: 380s, metrics: {request-success-rate: none}}
  - {at: 601600ms, restart: true}
  - {at: 900s, metrics: {request-success-rate: 100}}
until: 25m
expect: {phase: Succeeded, promoted: v2, states: [{at: 890s, phase: Failed}]}
