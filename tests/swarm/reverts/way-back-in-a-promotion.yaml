life: v1
title: a revert during the promotion turns the primary and its config back
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 9m50s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
  - {at: 16m15s, deploy: v1}
  - {at: 16m15s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}}
until: 25m
expect:
  phase: Succeeded
  promoted: v1
  config: {color: red}
  outage: 0s
  states: [{at: 16m14s, phase: Promoting, promoted: v2}, {at: 16m18s, promoted: v1, config: {color: red}}, {at: 16m18s, canaryWeight: 25}, {at: 17m18s, canaryWeight: 0}]
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1', envFrom: [{configMapRef: {name: settings}}]}]}}}}
