# Blue/green: at 1m40s all users are led to the new version while the primary takes it over. An autoscaler asks for
# more of its pods, and the cluster has no room. The primary is ready.
life: v1
title: all users do not stay on two overloaded pods beside a primary that is ready
canary: {analysis: {iterations: 3}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 1m42s, scale: 6}
  - {at: 1m42s, pods: {canary: 2}}
until: 2h
expect: {canaryWeight: 0}
