# The first comes before the new release has begun, and the second just after.
life: v1
title: a promote is refused if a push has just replaced the running release
canary: {analysis: {interval: 1m}}
world: {replicas: 4, startup: 45s}
metrics: {request-success-rate: {versions: {v3: 50, default: 100}}}
timeline:
  - {at: 5m10s, deploy: v2}
  - {at: 7m10s, deploy: v3}
  - {at: 7m15s, command: promote}
  - {at: 8m10s, command: promote}
until: 20m
expect: {phase: Failed, promoted: v1, event: "to promote the new version, add --revision cn"}
