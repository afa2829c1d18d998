# A person promotes at 20 %. The primary gets v2, but the status that says so is refused. The person pauses, the operator
# restarts, and when the release goes on its checks would fail.
life: v1
title: a version that the primary has taken over is not rolled back
rules: all
timeline:
  - {at: 55s, deploy: v2}
  - {at: 71s, fail: update Canary, holds: Promoting, status: 500, for: 30s}
  - {at: 72s, command: promote}
  - {at: 75s, command: pause}
  - {at: 80s, restart: true}
  - {at: 85s, metrics: {request-success-rate: 90}}
  - {at: 2m, command: resume}
until: 10m
expect: {phase: Succeeded, promoted: v2}
