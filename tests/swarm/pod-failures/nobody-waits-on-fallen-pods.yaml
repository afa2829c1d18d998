# Production was scaled down under way, and its pods start slowly. Then the canary crashes.
life: v1
title: users do not wait on a side without pods
world: {replicas: 6, startup: 25s}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 92s, scale: {primary: 2}}
  - {at: 95s, pods: {canary: down}}
until: 30m
expect: {outage: {below: 11s}, primaryPods: 6}
