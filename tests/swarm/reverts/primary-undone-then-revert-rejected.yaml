life: v1
title: InSync compares the configs that an undone primary really reads
canary: {analysis: {interval: 1m, stepWeights: [50]}}
world: {replicas: 4}
timeline:
  - {at: 150s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
  - {at: 15m5s, undo: primary}
  - {at: 18m, metrics: {request-success-rate: 10}}
  - {at: 18m, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}}
expect: {phase: Failed, config: {color: blue}, inSync: Rejected}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
