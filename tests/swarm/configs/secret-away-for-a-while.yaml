life: v1
title: a release goes on when its deleted Secret is back in time
canary: {analysis: {interval: 1m, threshold: 2, stepWeights: [20, 50]}}
world: {replicas: 4, startup: 10s}
timeline:
  - {at: 5m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v2", envFrom: [{secretRef: {name: db}}]}]}}}}}
  - {at: 7m30s, delete: Secret/db}
  - {at: 12m, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}}
until: 17m
expect: {promoted: v2, never: {phase: Failed}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
