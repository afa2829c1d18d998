# The primary has no room to take v2 over. Before its deadline v3 is pushed, which fails.
life: v1
title: a failed promotion sends nobody to the next version
canary: {progressDeadlineSeconds: 120}
metrics: {request-success-rate: {versions: {v3: 10}}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 85s, pods: {primary: 1}}
  - {at: 3m, deploy: v3}
until: 30m
expect: {phase: Failed, never: {canaryWeight: 100}}
