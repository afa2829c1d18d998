# Users who do not match have no route to the canary.
life: v1
title: an A/B test lets everybody in while the primary has no pods
canary: {analysis: {iterations: 5, match: [{headers: {x-canary: {exact: "yes"}}}]}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 85s, pods: {primary: down}}
  - {at: 3m, pods: {primary: up}}
until: 30m
expect:
  promoted: v2
  outage: {below: 11s}
  states:
    - {at: 2m, primaryWeight: 0}
    - {at: 3m25s, primaryWeight: 100}
