life: v1
title: the next process replaces the pods that the last one could not
canary: {analysis: {interval: 1m, stepWeights: [10, 50]}}
world: {replicas: 4, startup: 20s}
timeline:
  - {at: 270s, deploy: v2}
  - {at: 6m30s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {version: b}}}
  - {at: 7m1s, fail: update Deployment/podinfo, for: 10s}
  - {at: 7m20s, restart: true}
until: 20m
expect:
  promoted: v2
  states: [{at: 7m30s, canaryPods: 4}, {at: 8m10s, canaryWeight: 0}]
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {version: a}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
