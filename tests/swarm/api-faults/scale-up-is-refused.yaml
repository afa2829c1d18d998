# The condition Held names the refused write, and the progress deadline ends the wait.
life: v1
title: a policy forbids the operator to scale the target
canary: {analysis: {interval: 1m}}
timeline:
  - {at: 4m, fail: update Deployment/podinfo, status: 403, for: 6h}
  - {at: 5m, deploy: v2}
until: 30m
expect:
  phase: Failed
  promoted: v1
  event: progress deadline exceeded scaling up podinfo.test to 2 failed
  states: [{at: 10m, held: "Objects: scaling up podinfo.test to 2 failed: refused by the story"}, {at: 14m30s, phase: Progressing}]
