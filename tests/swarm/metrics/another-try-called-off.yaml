# The release was ended for lack of measurements, and somebody does not want it back.
life: v1
title: an abort calls the next try off
canary: {progressDeadlineSeconds: 60}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 75s, metrics: {request-success-rate: {error: starting}}}
  - {at: 5m, command: abort}
  - {at: 10m, metrics: {request-success-rate: 100}}
until: 30m
expect: {phase: Failed, promoted: v1}
