# The release ends, one way or the other.
life: v1
title: one of ten pods of the canary never comes back
canary: {analysis: {interval: 1m}}
world: {replicas: 10}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 6m30s, pods: {canary: 9}}
until: 24h
expect: {canaryWeight: 0}
