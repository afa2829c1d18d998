life: v1
title: a config that returns to its value of over a day ago is an ordinary change, so undoing it reverses its promotion
canary: {provider: istio, analysis: {interval: 30m, threshold: 3, stepWeights: [25, 50]}}
world: {replicas: 2}
timeline:
  - {at: 1h10m, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
  - {at: 29h10m, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}}
  - {at: 31h1m, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
until: 33h
expect: {states: [{at: 31h30s, phase: Promoting, config: {color: red}}, {at: 31h1m10s, config: {color: blue}}]}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1', envFrom: [{configMapRef: {name: settings}}]}]}}}}
