# At 20 % somebody gives the canary 90 %, and later somebody else gives it 5 %.
life: v1
title: a larger share is taken from the canary, and left to the primary
canary: {analysis: {interval: 5m}}
timeline:
  - {at: 6m, deploy: v2}
  - {at: 16m, routes: {primary: 10, canary: 90}}
  - {at: 17m, routes: {primary: 95, canary: 5}}
until: 30m
expect:
  states:
    - {at: 16m2s, canaryWeight: 20}
    - {at: 19m, canaryWeight: 5, statusWeight: 5}
