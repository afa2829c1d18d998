# A needless command is refused, and the server lets nobody take its annotation away. Then the release fails.
life: v1
title: a command that cannot be removed does not keep a release from its checks
canary: {analysis: {maxWeight: 80, stepWeight: 10}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 84s, fail: update Canary, holds: '"coalmine.dev/command":null', status: 403}
  - {at: 85s, command: resume}
  - {at: 86s, metrics: {request-success-rate: 10}}
until: 3m
expect: {phase: Failed, canaryWeight: 0}
