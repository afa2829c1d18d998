life: v1
title: a promote that no operator hears at once does not promote a later config
canary: {analysis: {interval: 1m}}
world: {replicas: 4, startup: 45s}
metrics: {request-success-rate: 50}
timeline:
  - {at: 5m, away: 3m}
  - {at: 5m10s, deploy: v2}
  - {at: 5m15s, command: promote}
  - {at: 6m, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {mode: b}}}
until: 20m
expect: {phase: Failed, promoted: v1, event: Did not promote}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {mode: a}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {volumes: [{name: s, configMap: {name: settings}}]}}}}
