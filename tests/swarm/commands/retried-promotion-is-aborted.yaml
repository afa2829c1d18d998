# The primary has had v2 since the first try, but this try has not earned a promotion.
life: v1
title: an abort ends the retry of a failed promotion
canary: {progressDeadlineSeconds: 60, analysis: {stepWeight: 10}}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 91s, pods: {primary: down}}
  - {at: 5m55s, pods: {primary: up}}
  - {at: 6m, command: retry}
  - {at: 6m25s, command: abort}
expect:
  states: [{at: 4m, phase: Failed}, {at: 6m24s, phase: Progressing}]
  phase: Failed
  inSync: Diverged
  canaryWeight: 0
