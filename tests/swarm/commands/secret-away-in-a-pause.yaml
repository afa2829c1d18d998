life: v1
title: the deadline for a deleted Secret does not run during a pause
canary: {analysis: {interval: 1m, stepWeights: [20, 50]}}
world: {replicas: 4, startup: 10s}
timeline:
  - {at: 5m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v2", envFrom: [{secretRef: {name: db}}]}]}}}}}
  - {at: 6m30s, delete: Secret/db}
  - {at: 8m10s, command: pause}
  - {at: 30m, command: resume}
  - {at: 33m, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}}
until: 45m
expect: {promoted: v2, never: {phase: Failed}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
