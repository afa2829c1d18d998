# Production is down, and nobody wants to wait for the gate.
life: v1
title: a repair can be promoted while the primary is down
canary: {analysis: {webhooks: [{name: office, type: confirm-rollout, url: "http://office/"}]}}
hooks: {office: closed}
timeline:
  - {at: 45s, pods: {primary: down}}
  - {at: 55s, deploy: v2}
  - {at: 75s, command: promote}
  - {at: 2m, pods: {primary: up}}
until: 5m
expect:
  phase: Succeeded
  states: [{at: 100s, promoted: v2, canaryWeight: 100}]
