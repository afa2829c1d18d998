title: a version that breaks while the last check waits is rolled back
canary:
  provider: istio
  analysis: {interval: 1m, threshold: 2, maxWeight: 50, stepWeight: 10, metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]}
model: {requests: 0.5, versions: {v2: {onset: {at: 7m, errors: 100%}}}}
runs:
  - name: default
    expect: {phase: Failed, cause: request-success-rate, finished: {before: 10m30s}}
  - name: without the rules
    comply: [counted-requests]
    expect: {phase: Succeeded}
