# Errors fail the check at 2m, and a webhook the one at 42m. That wait has used 25 of the 45 extra minutes.
title: a release gets the extra time after errors only once
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [50]
    webhooks: [{name: test, url: "http://test/"}]
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
model: {requests: {0s: 1, 2m: 0.1}, versions: {v2: {warmup: {for: 2m, errors: 90%}}}}
hooks: {test: {at: {0s: 200, 42m: 500, 43m: 200}}}
timeline: [{at: 0s, deploy: v2}, {at: 50m30s, restart: true}]
expect: {phase: Succeeded, states: [{at: 1h16m30s, canaryWeight: 50}], finished: {before: 1h21m}}
