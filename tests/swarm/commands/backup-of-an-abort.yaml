life: v1
title: an aborted version stays off after a restore and a restart of its pods, until a retry
rules: []
until: 10m
expect: {states: [{at: 290s, phase: Failed, promoted: v1, canaryPods: 0, starts: {below: 7}}], phase: Succeeded, promoted: v2}
timeline:
- {at: 100s, restart: true}
- {at: 200s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {annotations: {kubectl.kubernetes.io/restartedAt: "2026-01-01T00:00:00Z"}}}}}}
- {at: 300s, command: retry}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {replicas: 0, template: {spec: {containers: [{name: podinfo, image: 'podinfo:v2'}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/state: '{"v":1,"memory":128,"replicas":4}'}}}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: podinfo-primary
  annotations: {coalmine.dev/made-of: '{"configs":{},"installation":"of-the-lost-cluster","revision":"cn985f497df6b687f5865"}'}
spec:
  replicas: 4
  selector: {matchLabels: {app: podinfo-primary}}
  template:
    metadata: {labels: {app: podinfo-primary}}
    spec: {containers: [{name: podinfo, image: 'podinfo:v1'}]}
