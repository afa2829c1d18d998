# max-wait ends at 6m, and the progress deadline ten checks later.
title: the value of a fallback does not stand for the requests of gather
canary:
  provider: istio
  annotations: {coalmine.dev/judge.errors: threshold gather=20 max-wait=5m}
  analysis:
    interval: 1m
    threshold: 2
    stepWeights: [50]
    metrics:
      - name: errors
        interval: 1m
        thresholdRange: {max: 1}
        query: |
          100 * sum(rate(istio_requests_total{destination_workload="{{ target }}", response_code=~"5.."}[{{ interval }}]))
            / sum(rate(istio_requests_total{destination_workload="{{ target }}"}[{{ interval }}])) or vector(0)
model: {requests: 0}
expect: {phase: Failed, events: [{text: /too few requests came/, at: 16m}]}
