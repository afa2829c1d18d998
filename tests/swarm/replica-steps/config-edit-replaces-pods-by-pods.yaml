life: v1
title: steps by pods admit only pods that have read the edited config
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [20, 50]}}
world: {replicas: 10, startup: 20s}
timeline:
  - {at: 270s, deploy: v2}
  - {at: 6m30s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {version: b}}}
until: 20m
expect:
  promoted: v2
  primaryPods: 10
  event: Replacing the pods of podinfo.test
  states: [{at: 7m30s, canaryWeight: 0}]
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {version: a}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
