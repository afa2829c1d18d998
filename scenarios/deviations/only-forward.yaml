# A person promotes at 10 %. The primary gets the version, and the operator dies before the status says so. The person tries to
# stop it with a pause and lets it go on. To Flagger the analysis is still under way, and its checks fail.
title: "only-forward: a version that the primary has taken over is not rolled back"
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 1
    maxWeight: 50
    stepWeight: 10
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
world: {regularTicks: true}
metrics: {request-success-rate: 50}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 1m10s, command: promote}
  - {at: 1m20s, command: pause}
  - {at: 1m30s, command: resume}
faults:
  - {fail: promote, calls: 1, outcome: crash, lands: true}
runs:
  - profile: flagger-1.44
    expect: {phase: Failed}
  - profile: default
    expect: {phase: Succeeded, failedChecks: 0}
