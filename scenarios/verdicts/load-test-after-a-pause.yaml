# No check runs during the pause, so the load test has ended. The first check after it starts it again.
title: an empty answer waits again after a pause
canary:
  provider: kubernetes
  analysis: {interval: 30s, threshold: 1, iterations: 10, metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]}
metrics:
  request-success-rate: {during: [{from: 3m, to: 10m45s, is: none}], otherwise: 100}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 2m45s, command: pause}
  - {at: 10m15s, command: resume}
runs:
  - name: default
    expect: {phase: Succeeded}
  - name: without the rules
    comply: [counted-requests]
    expect: {phase: Failed}
