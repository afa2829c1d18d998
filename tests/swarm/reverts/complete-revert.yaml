life: v1
title: one commit reverts the image and its Secret, and nothing starts
canary: {analysis: {interval: 1m, threshold: 2, stepWeights: [20, 50], webhooks: [{name: gate, type: confirm-rollout, url: "http://gate.test/"}]}}
world: {replicas: 4, startup: 10s}
timeline:
  - {at: 5m, metrics: {request-success-rate: {versions: {v2: 50}}}}
  - {at: 5m, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
  - {at: 5m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v2", envFrom: [{secretRef: {name: db}}]}]}}}}}
  - {at: 15m, close: gate}
  - {at: 20m, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}}
  - {at: 20m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}}
until: 50m
expect: {inSync: Reverted, never: {phase: Waiting}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
