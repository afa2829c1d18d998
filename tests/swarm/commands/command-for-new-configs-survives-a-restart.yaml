# The CLI cannot name configs, so the new process must learn from the status which ones the command means.
life: v1
title: a promote for an image and a config survives a restart of the operator
until: 30m
timeline:
  - {at: 230s, deploy: v2}
  - {at: 830s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: c1}}}
  - {at: 1090s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: c2}}}
  - {at: 1090s, deploy: v3}
  - {at: 1094s, command: promote}
  - {at: 1170s, restart: true}
expect: {promoted: v3, event: the rest of the analysis is skipped by a person}
canary: {provider: istio, progressDeadlineSeconds: 600, analysis: {interval: 1m, threshold: 2, stepWeights: [25, 50], metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}
world: {replicas: 4, startup: 90s}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: c0}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1', envFrom: [{configMapRef: {name: settings}}]}]}}}}
