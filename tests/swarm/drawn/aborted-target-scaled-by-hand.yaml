life: v1
title: somebody scales an aborted target, and then edits its config
seed: 9102233
canary: {provider: istio, progressDeadlineSeconds: 120, analysis: {interval: 60s, threshold: 1, iterations: 4, match: [{headers: {x-canary: {exact: "yes"}}}]}}
world: {replicas: 2, startup: 10s}
timeline:
- {at: 232660ms, deploy: v2}
- {at: 383575ms, command: abort}
- {at: 526199ms, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
- {at: 2132946ms, scale: 2}
- {at: 2232946ms, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: violet}}}
until: 3732s
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
