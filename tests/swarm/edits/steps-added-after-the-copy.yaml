# The primary gets v2 after its last check, but the status that says so is refused. Meanwhile somebody adds steps, the
# operator restarts, and the checks of those steps would fail.
life: v1
title: more steps do not undo a promotion that was due
timeline:
  - {at: 55s, deploy: v2}
  - {at: 85s, fail: update Canary, holds: Promoting, status: 500, for: 10s}
  - {at: 92s, edit: {analysis: {maxWeight: 80}}}
  - {at: 93s, restart: true}
  - {at: 94s, metrics: {request-success-rate: 90}}
until: 10m
expect: {phase: Succeeded, promoted: v2}
