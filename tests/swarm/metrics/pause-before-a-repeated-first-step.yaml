life: v1
title: a first step that a gate and a pause have held back waits for its first value
canary: {analysis: {webhooks: [{name: gate, type: confirm-traffic-increase, url: "http://g/"}]}}
world: {replicas: 1, startup: 8s}
metrics: {request-success-rate: {versions: {v2: none, default: 100}}}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 65s, pods: {canary: preempt-one}}
  - {at: 66s, close: gate}
  - {at: 200s, command: pause}
  - {at: 900s, command: resume}
  - {at: 1025s, open: gate}
  - {at: 1075s, metrics: {request-success-rate: 100}}
expect: {phase: Succeeded}
