# In mid-rollout somebody renames a metric. The annotation of its judge still has the old name, so the spec cannot be
# run any more; and the release fails.
life: v1
title: a bad release loses its users though its spec cannot be run any more
canary:
  analysis:
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
      - {name: errors, interval: 1m, query: up, thresholdRange: {max: 1000}}
timeline:
  - {at: 55s, deploy: v2}
  - at: 85s
    edit:
      analysis:
        metrics:
          - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
          - {name: error-rate, interval: 1m, query: up, thresholdRange: {max: 1000}}
  - {at: 86s, metrics: {request-success-rate: 10}}
until: 1h
expect: {canaryWeight: 0, promoted: v1}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/judge.errors: consecutive k=2}}
