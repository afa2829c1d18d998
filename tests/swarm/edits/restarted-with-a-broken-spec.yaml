# Nobody knows any more what the spec said before: the operator restarts after it was broken in mid-rollout. The release
# fails, and is judged all the same.
life: v1
title: a bad release loses its users though no process has ever read its spec
timeline:
  - {at: 55s, deploy: v2}
  - at: 85s
    apply:
      apiVersion: flagger.app/v1beta1
      kind: Canary
      metadata: {name: podinfo, annotations: {coalmine.dev/metric-error-budget: ten minutes}}
  - {at: 86s, metrics: {request-success-rate: 10}}
  - {at: 90s, restart: true}
until: 1h
expect:
  promoted: v1
  canaryWeight: 0
  phase: Failed
  states:
    - {at: 3m, canaryWeight: 0}
