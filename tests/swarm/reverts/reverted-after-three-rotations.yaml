life: v1
title: a reverted image is analysed, although its Secret was rotated three times
canary: {analysis: {interval: 1m, stepWeights: [20, 50]}}
world: {replicas: 4, startup: 10s}
timeline:
  - {at: 5m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v2", envFrom: [{secretRef: {name: db}}]}]}}}}}
  - {at: 15m, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
  - {at: 25m, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: YQ==}}}
  - {at: 35m, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: Yg==}}}
  - {at: 44m, metrics: {request-success-rate: {versions: {v2: 50}}}}
  - {at: 45m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}}
  - {at: 55m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v2", envFrom: [{secretRef: {name: db}}]}]}}}}}
until: 65m
expect: {promoted: v1, phase: Failed}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
