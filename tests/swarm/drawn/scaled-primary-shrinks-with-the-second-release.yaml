life: v1
title: the second release after a person's scaling sets the manifest's replicas
canary: {provider: null, progressDeadlineSeconds: 300, analysis: {interval: 10s, threshold: 1, iterations: 2, match: [{headers: {x-canary: {exact: "yes"}}}]}}
world: {replicas: 3, startup: 15s}
timeline:
- {at: 34732ms, deploy: v2}
- {at: 76663ms, scale: {primary: 6}}
- {at: 76663ms, pods: {primary: 3}}
- {at: 672769ms, metrics: {request-success-rate: {versions: {w1: 10}}}}
- {at: 672769ms, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
