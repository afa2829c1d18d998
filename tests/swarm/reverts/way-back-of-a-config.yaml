life: v1
title: a config that is changed back during its promotion turns the primary back
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
  - {at: 16m15s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}}
until: 25m
expect:
  phase: Succeeded
  config: {color: red}
  inSync: Promoted
  states: [{at: 16m14s, phase: Promoting, config: {color: blue}}, {at: 16m18s, config: {color: red}}, {at: 17m18s, canaryWeight: 0}]
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1', envFrom: [{configMapRef: {name: settings}}]}]}}}}
