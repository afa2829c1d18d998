# At peak time an autoscaler asks for six pods of the new version, and the cluster has room for two.
life: v1
title: a bad release loses its users though its pods find no room
timeline:
  - {at: 55s, deploy: v2}
  - {at: 83s, scale: 6}
  - {at: 83s, pods: {canary: 2}}
  - {at: 86s, metrics: {request-success-rate: 10}}
until: 2h
expect: {canaryWeight: 0, promoted: v1}
