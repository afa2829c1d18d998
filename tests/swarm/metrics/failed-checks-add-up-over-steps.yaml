# Every second check fails, so each step has only one failed check.
life: v1
title: a flaky version is rolled back, because its failed checks add up over the steps
canary: {analysis: {interval: 10s, threshold: 2, maxWeight: 40, stepWeight: 10}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 75s, metrics: {request-success-rate: 90}}
  - {at: 85s, metrics: {request-success-rate: 100}}
  - {at: 95s, metrics: {request-success-rate: 90}}
  - {at: 105s, metrics: {request-success-rate: 100}}
expect: {phase: Failed, promoted: v1}
