# The canary gets 30 requests until 2m, and then none. Its query answers 0 all the same.
title: the value of a fallback does not end the wait for requests
canary:
  provider: istio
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
model: {requests: {0s: 1, 2m: 0}}
expect: {phase: Succeeded, events: [{text: /on few requests/, at: 16m}]}
