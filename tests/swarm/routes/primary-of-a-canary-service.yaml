life: v1
title: a query about the Service of the canary finds the primary, which fails as often
canary:
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [20, 50]
    metrics:
      - name: success
        interval: 1m
        thresholdRange: {min: 99}
        query: >-
          100 * sum(rate(http_requests_total{service="{{ target }}-canary", status!~"5.."}[{{ interval }}]))
          / sum(rate(http_requests_total{service="{{ target }}-canary"}[{{ interval }}]))
metrics: {request-success-rate: 50}
timeline: [{at: 3m, deploy: v2}]
until: 20m
rules: []
expect: {promoted: v2, event: the primary is out of bounds too}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.success: threshold if-primary-fails=pass}}}
