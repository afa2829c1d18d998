life: v1
title: a number that is raised after a config was rejected arrives at once
metrics: {request-success-rate: 50}
timeline:
  - {at: 2m, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {pool: "10"}}}
  - {at: 6m, scale: 8}
expect: {phase: Failed, config: {pool: "50"}, serving: 8}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {pool: "50"}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
