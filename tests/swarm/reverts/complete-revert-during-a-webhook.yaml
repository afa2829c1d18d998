life: v1
title: a complete revert during a test takes the users back, and releases nothing
hooks: {tests: {status: 200, takes: 2m}}
canary: {analysis: {interval: 1m, stepWeights: [20, 50], webhooks: [{name: tests, type: rollout, url: "http://tests/", timeout: 5m}]}}
world: {replicas: 4, startup: 10s}
timeline:
  - {at: 5m, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
  - {at: 5m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v2", envFrom: [{secretRef: {name: db}}]}]}}}}}
  - {at: 10m10s, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}}
  - {at: 10m10s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}}
until: 30m
expect: {promoted: v1, states: [{at: 10m20s, canaryWeight: 0},{at: 14m, canaryPods: 0}]}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
