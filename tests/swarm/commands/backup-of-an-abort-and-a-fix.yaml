life: v1
title: a version that was deployed after the backup of an abort is released
rules: []
until: 10m
expect: {phase: Succeeded, promoted: v3}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {replicas: 0, template: {spec: {containers: [{name: podinfo, image: 'podinfo:v3'}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/state: '{"v":1,"memory":128,"replicas":4,"target":"a2 a2 1d 3"}'}}}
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
