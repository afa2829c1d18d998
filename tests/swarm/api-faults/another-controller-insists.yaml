# Another controller writes its weights back as soon as they are corrected.
life: v1
title: corrections back off, and the status tells the truth meanwhile
canary: {analysis: {interval: 5m}}
timeline:
  - {at: 11m1s, routes: {primary: 50, canary: 50}}
  - {at: 11m2s, routes: {primary: 50, canary: 50}}
  - {at: 11m3s, routes: {primary: 50, canary: 50}}
  - {at: 11m4s, routes: {primary: 50, canary: 50}}
  - {at: 11m9s, routes: {primary: 50, canary: 50}}
until: 30m
expect:
  event: another controller keeps changing it
  states:
    - {at: 11m12s, canaryWeight: 50, statusWeight: 50}
    - {at: 11m20s, canaryWeight: 0, statusWeight: 0}
