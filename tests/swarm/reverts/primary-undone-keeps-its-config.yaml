life: v1
title: an undo of the primary keeps the promoted config
canary: {service: {port: 80, gatewayRefs: [{name: gateway, namespace: mesh}]}, provider: gatewayapi:v1, progressDeadlineSeconds: 300, analysis: {interval: 10s, threshold: 4, iterations: 4, match: [{headers: {x-canary: {exact: "yes"}}}]}}
world: {replicas: 4, startup: 14s}
timeline:
- {at: 35914ms, deploy: v2}
- {at: 92003ms, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: violet}}}
- {at: 10m, undo: primary}
expect: {promoted: v1, config: {color: violet}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
