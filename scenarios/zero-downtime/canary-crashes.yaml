# The canary's pods crash at 25 % and come back within the deadline. Its users go to the primary at the next tick, and the
# analysis begins again when the pods are back.
title: the canary crashes and comes back
canary:
  provider: istio
  analysis: {interval: 1m, threshold: 5, maxWeight: 50, stepWeight: 25}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 90s, pods: {canary: down}}
  - {at: 3m30s, pods: {canary: up}}
expect:
  phase: Succeeded
  outage: 500ms
  weights: [25, 0, 25, 50, 0]
  never: {failedChecks: {above: 1}}
  events: [{text: /canary deployment podinfo.test not ready/, count: 2}]
