# podinfo and backend read one ConfigMap. It is edited: podinfo's checks pass, backend's test says no.
life: v1
title: a primary does not get the config that its own checks refused
canary: {}
hooks: {test: {status: 500, body: broken}}
timeline:
  - at: 55s
    apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}
until: 10m
expect:
  canaries:
    podinfo: {config: {color: blue}, phase: Succeeded}
    backend: {config: {color: red}, phase: Failed}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {color: red}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: podinfo}
spec:
  template:
    spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: backend}
spec:
  replicas: 2
  selector: {matchLabels: {app: backend}}
  template:
    metadata: {labels: {app: backend}}
    spec: {containers: [{name: c, image: "backend:v1", envFrom: [{configMapRef: {name: settings}}]}]}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: backend}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: backend}
  service: {port: 80}
  analysis:
    interval: 10s
    threshold: 3
    maxWeight: 40
    stepWeight: 20
    webhooks: [{name: test, type: rollout, url: "http://test/"}]
