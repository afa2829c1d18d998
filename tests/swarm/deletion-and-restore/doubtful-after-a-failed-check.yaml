life: v1
title: a deletion keeps a version with a failed check off, until the next deploy
canary: {analysis: {threshold: 50}}
metrics: {request-success-rate: {versions: {v2: 50}}}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 3m, delete: true}
  - {at: 6m, restart: true}
  - {at: 10m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v3"}]}}}}}
expect:
  applied: v3
  primaryPods: 0
  serving: 2
  event: podinfo-primary keeps serving because the version in podinfo has failed a check
  states: [{at: 179s, canaryWeight: 20}, {at: 9m, promoted: v1, primaryPods: 2}]
