# Each version fails one check, and the threshold is two.
life: v1
title: a fix does not inherit the failed checks of the version before
canary: {analysis: {interval: 10s, threshold: 2, maxWeight: 60, stepWeight: 10}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 75s, metrics: {request-success-rate: 90}}
  - {at: 85s, metrics: {request-success-rate: 100}}
  - {at: 85s, deploy: v3}
  - {at: 115s, metrics: {request-success-rate: 90}}
  - {at: 125s, metrics: {request-success-rate: 100}}
expect: {promoted: v3}
