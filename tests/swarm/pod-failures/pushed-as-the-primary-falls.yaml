# The primary falls, and v3 is pushed before the next tick. Later somebody sends half of the users back to the dead primary.
life: v1
title: a new revision does not delay leaving a primary without pods
canary: {analysis: {interval: 1m}}
metrics: {request-success-rate: {versions: {v3: 10}}}
timeline:
  - {at: 90s, deploy: v2}
  - {at: 3m10s, pods: {primary: down}}
  - {at: 3m20s, deploy: v3}
  - {at: 15m10s, routes: {primary: 50, canary: 50}}
expect: {phase: Failed, canaryWeight: 100, outage: {below: 1m}}
