# The last check, at 6m, has a good success rate of few requests, but the other metric fails it. Then the traffic ends.
title: a good value of a failed check does not end the last wait
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 3
    maxWeight: 50
    stepWeight: 10
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
      - {name: lost-orders, thresholdRange: {max: 0}, interval: 1m, query: "sum(increase(lost_orders_total[1m]))"}
metrics:
  lost-orders: {during: [{from: 5m30s, to: 6m30s, is: 3}], otherwise: 0}
model: {requests: {0s: 0.5, 5m45s: 0}}
expect:
  phase: Failed
  events: [/no check was completed/]
  never: {event: /on few requests/}
