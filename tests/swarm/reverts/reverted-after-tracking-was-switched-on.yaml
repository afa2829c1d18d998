life: v1
title: after config tracking is switched on, only a revert that leaves a config gets a release
operator: {enable-config-tracking: false}
metrics: {request-success-rate: {versions: {v2: 10, default: 100}}}
timeline:
  - {at: 2m, restart: {enable-config-tracking: true}}
  - {at: 3m, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
  - {at: 3m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v2", envFrom: [{secretRef: {name: db}}]}]}}}}}
  - {at: 6m, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}}
  - {at: 6m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}}
  - {at: 10m, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
  - {at: 10m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v2", envFrom: [{secretRef: {name: db}}]}]}}}}}
  - {at: 13m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}}
until: 18m
expect:
  phase: Succeeded
  promoted: v1
  states:
    - {at: 5m, phase: Failed}
    - {at: 6m25s, canaryPods: 0}
    - {at: 9m, phase: Failed, inSync: Reverted}
    - {at: 12m, phase: Failed, inSync: Rejected}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
