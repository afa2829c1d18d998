title: a load generator does not count the time in which the first pods start
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 2
    maxWeight: 50
    stepWeight: 10
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 5m}
model: {requests: 100, load: 5}
expect: {phase: Succeeded, failedChecks: 0, never: {failedChecks: 1}}
