# At 6m the latency has its 100 requests, and the success rate lacks its 1,000. Then the traffic ends.
title: a metric with enough requests does not lose the release while another one waits
canary:
  provider: istio
  progressDeadlineSeconds: 60
  analysis:
    interval: 1m
    threshold: 2
    maxWeight: 50
    stepWeight: 10
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99.9}, interval: 1m}
      - {name: request-duration, thresholdRange: {max: 500}, interval: 1m}
model: {requests: {0s: 5, 6m: 0}}
expect:
  phase: Succeeded
  events: [/on few requests/]
