# At 30 % of 80 somebody wants fewer users on the new version, and writes 10.
life: v1
title: to lower the greatest weight does not promote
canary: {analysis: {maxWeight: 80, stepWeight: 10}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 95s, edit: {analysis: {maxWeight: 10}}}
until: 10m
expect:
  states:
    - {at: 94s, canaryWeight: 30}
    - {at: 115s, promoted: v1, canaryWeight: {below: 31}}
