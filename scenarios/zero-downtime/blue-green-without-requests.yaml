title: blue/green without any requests ends at its deadline, although its canary has no users
canary:
  provider: istio
  progressDeadlineSeconds: 300
  analysis: {interval: 1m, threshold: 2, iterations: 5, metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]}
model: {requests: 0}
until: 1h
expect: {phase: Failed, promoted: v1, never: {failedChecks: {above: 0}}}
