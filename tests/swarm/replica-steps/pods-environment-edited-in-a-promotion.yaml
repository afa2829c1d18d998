life: v1
title: an edit that no running pod reads leaves all pods in the Service
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [50]}}
world: {replicas: 8, startup: 25s}
timeline:
  - {at: 320s, quota: 9}
  - {at: 330s, deploy: v2}
  - {at: 545s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {version: b}}}
until: 40m
expect:
  phase: Succeeded
  promoted: v2
  serving: 8
  never: {phase: Failed}
  config: {version: b}
  states: [{at: 544s, phase: Promoting}, {at: 670s, phase: Promoting, serving: {above: 7}, config: {version: a}}]
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {version: a}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
