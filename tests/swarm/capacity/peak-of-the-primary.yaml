# The same, but it is the primary's autoscaler that finds no room.
life: v1
title: a bad release loses its users though the primary's pods find no room
timeline:
  - {at: 55s, deploy: v2}
  - {at: 83s, scale: {primary: 6}}
  - {at: 83s, pods: {primary: 2}}
  - {at: 86s, metrics: {request-success-rate: 10}}
until: 2h
expect: {canaryWeight: 0, promoted: v1}
