# Two checks in a row may find no answer before a release is given up for want of measurements. Here every second
# check finds none.
life: v1
title: checks without an answer count in a row, not all together
canary: {progressDeadlineSeconds: 120, analysis: {interval: 1m, threshold: 2, stepWeight: 10}}
timeline:
  - {at: 4m30s, deploy: v2}
  - {at: 6m30s, metrics: {request-success-rate: {error: starting}}}
  - {at: 7m30s, metrics: {request-success-rate: 100}}
  - {at: 8m30s, metrics: {request-success-rate: {error: starting}}}
  - {at: 9m30s, metrics: {request-success-rate: 100}}
  - {at: 10m30s, metrics: {request-success-rate: {error: starting}}}
  - {at: 11m30s, metrics: {request-success-rate: 100}}
until: 1h
expect: {phase: Succeeded, promoted: v2, never: {phase: Failed}}
