# The old pods need 45 s to return. The fix has a config of its own, and fails its checks.
life: v1
title: a promote is acknowledged and bound while a rollback waits for pods
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [75, 80]}}
world: {replicas: 8, startup: 45s}
metrics: {request-success-rate: {versions: {v3: 50, default: 100}}}
timeline:
  - {at: 5m10s, deploy: v2}
  - {at: 8m40s, command: abort}
  - {at: 8m42s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {mode: b}}}
  - {at: 8m42s, deploy: v3}
  - {at: 8m43s, command: promote}
until: 20m
expect: {phase: Succeeded, promoted: v3, states: [{at: 8m46s, phase: Progressing, event: promote asked for by}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {mode: a}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {volumes: [{name: s, configMap: {name: settings}}]}}}}
