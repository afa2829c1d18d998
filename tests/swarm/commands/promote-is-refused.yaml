# A person promotes at 20 %, so no more checks are made. A change freeze refuses every write of the primary.
life: v1
title: a promotion by hand that never succeeds does not stop the clock
timeline:
  - {at: 55s, deploy: v2}
  - {at: 72s, fail: update Deployment/podinfo-primary, status: 403}
  - {at: 75s, command: promote}
until: 15m
expect: {phase: Failed, promoted: v1, canaryWeight: 0}
