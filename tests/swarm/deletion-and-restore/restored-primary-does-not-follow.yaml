# A backup brings back a primary whose pods start slowly, and a target with a version that was never judged.
life: v1
title: a primary that another installation has made keeps its version
metrics: {request-success-rate: {versions: {v2: 50, default: 100}}}
world: {startup: 40s}
rules: []
until: 10m
expect: {phase: Failed, promoted: v1, states: [{at: 30s, phase: Initializing, promoted: v1}]}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: 'podinfo:v2'}]}}}}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: podinfo-primary
  annotations: {coalmine.dev/made-of: '{"configs":{},"installation":"of-the-lost-cluster","revision":"cn985f497df6b687f5865"}'}
spec:
  replicas: 2
  selector: {matchLabels: {app: podinfo-primary}}
  template:
    metadata: {labels: {app: podinfo-primary}}
    spec: {containers: [{name: podinfo, image: 'podinfo:v1'}]}
