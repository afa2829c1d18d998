life: v1
title: the canary keeps its pods if somebody sends users to them while they drain
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 93s, routes: {primary: 80, canary: 20}}
expect: {phase: Failed, canaryPods: 0, outage: 0s, event: while the canary's pods drained}
