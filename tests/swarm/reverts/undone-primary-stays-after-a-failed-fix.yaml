life: v1
title: the revert of a failed fix does not bring back the version that a person has undone
metrics: {request-success-rate: {versions: {v3: 50}}}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 5m, undo: primary}
  - {at: 7m, deploy: v3}
  - {at: 10m, deploy: v2}
expect: {phase: Failed, promoted: v1, inSync: Diverged, states: [{at: 299s, promoted: v2}]}
