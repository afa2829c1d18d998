life: v1
title: an edit that was made while config tracking was off is named, and starts nothing
canary: {analysis: {interval: 1m, threshold: 2, stepWeights: [20, 50, 70]}}
timeline:
  - {at: 3m, restart: {enable-config-tracking: false}}
  - {at: 5m, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
  - {at: 6m, restart: {enable-config-tracking: true}}
until: 15m
expect: {phase: Initialized, event: the configs of Deployment podinfo will reach}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
