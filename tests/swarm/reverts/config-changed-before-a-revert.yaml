life: v1
title: a config that changed beside a rejected version reaches production after the revert
metrics: {request-success-rate: {versions: {v2: 80, default: 100}}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 5m, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: db}, data: {password: new}}}
  - {at: 10m, deploy: v1}
until: 1h
expect: {promoted: v1, config: {password: new}, inSync: Promoted}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: db}, data: {password: old}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: db}}]}]}}}}
