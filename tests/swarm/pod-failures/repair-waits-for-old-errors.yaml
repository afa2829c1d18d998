life: v1
title: a repair gets no users while the window holds the errors of the version before
canary: {analysis: {threshold: 5}}
metrics: {request-success-rate: {versions: {v2: 70}}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 95s, deploy: v3}
  - {at: 115s, restart: true}
expect:
  promoted: v3
  event: its metrics still see the version before
  states:
    - {at: 94s, canaryWeight: 20, failedChecks: 2}
    - {at: 144s, canaryWeight: 0}
    - {at: 164s, canaryWeight: {above: 0}}
