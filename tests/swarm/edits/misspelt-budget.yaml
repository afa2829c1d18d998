# In mid-rollout somebody adds an annotation, and misspells what it says.
life: v1
title: a bad release loses its users though an annotation cannot be read
timeline:
  - {at: 55s, deploy: v2}
  - at: 85s
    apply:
      apiVersion: flagger.app/v1beta1
      kind: Canary
      metadata: {name: podinfo, annotations: {coalmine.dev/metric-error-budget: ten minutes}}
  - {at: 86s, metrics: {request-success-rate: 10}}
until: 1h
expect: {canaryWeight: 0, promoted: v1}
