title: checks before the first scrape wait, and do not fail
canary:
  provider: istio
  analysis: {interval: 10s, threshold: 1, maxWeight: 50, stepWeight: 10, metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 10s}]}
model: {requests: 100, scrape: 30s}
expect: {phase: Succeeded, never: {failedChecks: {above: 0}}}
