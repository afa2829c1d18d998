# v2 has been copied to the primary, but the status that says so is not stored. Somebody aborts in that moment: it is too
# late, and the release goes on.
life: v1
title: an abort is refused when the primary runs the new version already
rules: all
timeline:
  - {at: 55s, deploy: v2}
  - {at: 89s, fail: update Canary, status: 500, times: 2}
  - {at: 89s, request: 9, command: abort}
until: 10m
expect: {phase: Succeeded, promoted: v2}
