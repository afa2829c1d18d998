life: v1
title: without quick-revert, a reverted config comes again while its revert is promoted, and is analysed
canary: {provider: istio, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
  - {at: 40m10s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}}
  - {at: 50m30s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
  - {at: 53m, metrics: {request-success-rate: 50}}
until: 90m
expect: {phase: Failed, config: {color: red}, states: [{at: 50m29s, phase: Promoting}]}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1', envFrom: [{configMapRef: {name: settings}}]}]}}}}
