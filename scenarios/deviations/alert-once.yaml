# The routes cannot be written in the middle of a rollback: Flagger starts again at each tick, alert included.
title: "alert-once: one incident, one alert"
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 1
    maxWeight: 50
    stepWeight: 50
    metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]
timeline:
  - {at: 0s, deploy: v2}
  - {at: 1m30s, fail: routes-set, for: 4m, text: "VirtualService podinfo.test update failed: timeout"}
metrics: {request-success-rate: 90}
expect: {phase: Failed, finished: 6m}
runs:
  - profile: flagger-1.44
    expect: {alerts: [{text: Failed checks threshold reached 1, count: 4}]}
  - profile: default
    expect: {alerts: [{text: Failed checks threshold reached 1, count: 1}]}
