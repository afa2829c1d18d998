# A check every half an hour, and ten may fail. The metric server is away for two of them.
life: v1
title: two unread answers roll nothing back where ten failed checks are allowed
canary: {analysis: {interval: 30m, threshold: 10}}
timeline:
  - {at: 1h10m, deploy: v2}
  - {at: 2h10m, metrics: {request-success-rate: {error: starting}}}
  - {at: 3h10m, metrics: {request-success-rate: 100}}
until: 8h
expect: {phase: Succeeded, promoted: v2, never: {phase: Failed}}
