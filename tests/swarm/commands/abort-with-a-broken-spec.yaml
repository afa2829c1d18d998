# As metrics/renamed-metric.yaml, and somebody does not wait, but aborts.
life: v1
title: an abort is obeyed whatever the spec says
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
  - {at: 87s, command: abort}
until: 1h
expect:
  promoted: v1
  states:
    - {at: 100s, canaryWeight: 0}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/judge.errors: consecutive k=2}}
