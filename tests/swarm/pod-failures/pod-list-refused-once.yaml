life: v1
title: one refused list does not end the search for crashes
canary: {analysis: {interval: 1m, stepWeight: 10, maxWeight: 50}}
world: {replicas: 3}
timeline:
  - {at: 10m, deploy: v2}
  - {at: 11m20s, fail: read Pod, status: 403, times: 1}
  - {at: 11m30s, pods: {canary: crash-one}}
  - {at: 12m30s, pods: {canary: crash-one}}
  - {at: 13m30s, pods: {canary: crash-one}}
  - {at: 14m30s, pods: {canary: crash-one}}
  - {at: 15m30s, pods: {canary: crash-one}}
until: 30m
expect: {promoted: v1}
