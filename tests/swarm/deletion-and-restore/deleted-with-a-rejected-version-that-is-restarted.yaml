life: v1
title: a restart or an edited config gives a rejected image no traffic, but the next deploy gets it
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 5m, delete: true}
  - {at: 6m, restart: true}
  - {at: 7m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {annotations: {kubectl.kubernetes.io/restartedAt: "2026-01-01T00:07:00Z"}}}}}}
  - {at: 10m, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {version: b}}}
  - {at: 15m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v3"}]}}}}}
expect:
  primaryPods: 0
  serving: 2
  states: [{at: 4m, phase: Failed}, {at: 9m, primaryPods: 2}, {at: 14m, primaryPods: 2, serving: 2}]
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {version: a}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
