# v2 has passed its checks and has been copied to the primary, but the status that says so is not stored. Then it fails.
life: v1
title: what the primary runs already is not rolled back to itself
timeline:
  - {at: 55s, deploy: v2}
  - {at: 89s, fail: update Canary, status: 500, times: 2}
  - {at: 95s, metrics: {request-success-rate: 10}}
until: 10m
expect: {phase: Succeeded, promoted: v2}
