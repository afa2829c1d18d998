life: v1
title: the configs that a revert leaves are judged, and tried only once
metrics: {request-success-rate: {versions: {v2: 80, default: 100}}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 5m, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: db}, data: {password: new}}}
  - {at: 9m, metrics: {request-success-rate: 50}}
  - {at: 10m, deploy: v1}
until: 20m
expect: {phase: Failed, config: {password: old}, inSync: Rejected, starts: 10}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: db}, data: {password: old}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: db}}]}]}}}}
