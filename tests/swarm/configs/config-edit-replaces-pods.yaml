life: v1
title: a config that is edited during a release is checked on pods that have read it
canary: {analysis: {interval: 1m, stepWeights: [10, 50]}}
world: {replicas: 4, startup: 20s}
timeline:
  - {at: 270s, deploy: v2}
  - {at: 6m30s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {version: b}}}
until: 20m
expect:
  promoted: v2
  outage: 0s
  event: Replacing the pods of podinfo.test
  states: [{at: 7m5s100ms, canaryWeight: 0, canaryPods: 0}, {at: 7m10s, canaryPods: 4}, {at: 8m10s, canaryWeight: 10}]
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {version: a}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
