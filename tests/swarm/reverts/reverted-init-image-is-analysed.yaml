# The rules know a version by its main container, so they would see no deploy here.
life: v1
title: the reverted image of an init container is analysed when it comes again
rules: []
canary: {analysis: {interval: 1m, stepWeights: [20, 50]}}
world: {replicas: 4, startup: 10s}
timeline:
  - {at: 5m, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
  - {at: 5m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {initContainers: [{name: app, image: "app:2"}], containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}}
  - {at: 16m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {initContainers: [{name: app, image: "app:1"}], containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}}
  - {at: 29m, metrics: {request-success-rate: 50}}
  - {at: 30m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {initContainers: [{name: app, image: "app:2"}], containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}}
until: 45m
expect: {phase: Failed}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {initContainers: [{name: app, image: "app:1"}], containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
