life: v1
title: old pods whose config is gone outlast a rejected version
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
  - {at: 35s, delete: ConfigMap/settings}
  - {at: 35s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: 'podinfo:v2'}]}}}}}
until: 2m
expect:
  phase: Failed
  promoted: v1
  rollout: failed
  canaryPods: 0
  starts: 6
  event: ConfigMap settings has gone
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1', envFrom: [{configMapRef: {name: settings}}]}]}}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}}}
