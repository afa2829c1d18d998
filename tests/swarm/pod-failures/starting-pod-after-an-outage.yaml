life: v1
title: a pod that is starting is not ready when an outage ends
world: {replicas: 4, startup: 60s}
timeline:
  - {at: 4m, pods: {primary: preempt-one}}
  - {at: 4m10s, pods: {primary: down}}
  - {at: 4m20s, pods: {primary: up}}
expect: {states: [{at: 4m21s, serving: 3}, {at: 5m2s, serving: 4}]}
