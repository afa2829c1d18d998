# Nothing records which values the primary's pods have read, so the revert may have left a config.
life: v1
title: if config tracking is switched on after a rejection, only the first revert gets a release
operator: {enable-config-tracking: false}
metrics: {request-success-rate: {versions: {v2: 10, default: 100}}}
timeline:
  - {at: 3m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v2", envFrom: [{secretRef: {name: db}}]}]}}}}}
  - {at: 5m10s, restart: {enable-config-tracking: true}}
  - {at: 6m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}}
  - {at: 10m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v2", envFrom: [{secretRef: {name: db}}]}]}}}}}
  - {at: 13m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}}
until: 16m
expect:
  phase: Failed
  inSync: Reverted
  states: [{at: 5m, phase: Failed}, {at: 9m, phase: Succeeded, promoted: v1}, {at: 13m25s, canaryPods: 0}]
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
