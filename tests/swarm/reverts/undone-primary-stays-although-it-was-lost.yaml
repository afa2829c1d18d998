life: v1
title: a revert does not bring back an undone version, even if the undo returns to a primary that was lost
world: {startup: 20s}
metrics: {request-success-rate: {versions: {v3: 50, v4: 50}}}
timeline:
  - {at: 1m, deploy: v3}
  - {at: 5m, delete: Deployment/podinfo-primary}
  - {at: 7m, deploy: v2}
  - {at: 12m, undo: primary}
  - {at: 14m, deploy: v4}
  - {at: 18m, deploy: v2}
until: 30m
expect: {phase: Failed, promoted: v3}
