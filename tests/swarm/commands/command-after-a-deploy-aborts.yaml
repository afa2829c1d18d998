life: v1
title: an abort right after a deploy keeps that version from users
canary: {analysis: {interval: 1m}}
world: {replicas: 4, startup: 45s}
timeline:
  - {at: 5m10s, deploy: v2}
  - {at: 5m10s, command: abort}
until: 15m
expect: {phase: Failed, promoted: v1, states: [{at: 5m20s, phase: Failed}], never: {canaryWeight: {above: 0}}, starts: 8}
