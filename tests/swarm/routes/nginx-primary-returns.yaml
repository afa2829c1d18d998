life: v1
title: behind ingress-nginx, the Service returns to a primary that has recovered, also after a restart
canary: {provider: nginx, ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: podinfo}, analysis: {interval: 1m, stepWeights: [20, 50]}}
world: {startup: 40s}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 6m30s, pods: {primary: down}}
  - {at: 8m, restart: true}
  - {at: 10m, pods: {primary: up}}
  - {at: 11m30s, command: abort}
until: 40m
expect: {promoted: v1, serving: 2, canaryWeight: 0, states: [{at: 9m, serving: 2, canaryWeight: 100}]}
--- {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: podinfo}, spec: {rules: [{host: web.example.com, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: podinfo, port: {number: 80}}}}]}}]}}
