# The test before the first step takes longer than an interval, so the next tick is overdue. Flagger checks
# the step before any request has reached it, and the empty answer fails a flawless version.
title: a step is judged only after it had users
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 1
    stepWeights: [10, 20]
    metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]
    webhooks: [{name: smoke, type: pre-rollout, url: "http://tester/", timeout: 3m}]
hooks: {smoke: {status: 200, takes: 70s}}
model: {requests: 100}
runs:
  - profile: flagger-1.44
    expect: {phase: Failed}
  - profile: default
    expect:
      phase: Succeeded
      events:
        - {text: Advance podinfo.test canary weight 10, at: 2m10s}
        - {text: Advance podinfo.test canary weight 20, at: 3m10s}
