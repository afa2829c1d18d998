life: v1
title: pods that a sync has started at rest do not judge a later config
canary: {provider: kubernetes, analysis: {interval: 1m, iterations: 2}}
world: {replicas: 4, startup: 20s}
timeline:
  - {at: 3m, scale: 6}
  - {at: 270s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {version: b}}}
until: 15m
expect:
  phase: Succeeded
  primaryPods: 6
  states: [{at: 5m100ms, canaryPods: 0}, {at: 5m10s, canaryPods: 6}]
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {version: a}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
