life: v1
title: behind ingress-nginx, a fix serves for a dead primary, is judged, and reaches it
canary: {provider: nginx, ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: podinfo}, analysis: {interval: 1m, stepWeights: [20, 50]}}
world: {startup: 40s}
timeline:
  - {at: 3m, pods: {primary: down}}
  - {at: 5m, deploy: v2}
until: 40m
expect: {promoted: v2, states: [{at: 8m, serving: 2, canaryWeight: 100}]}
--- {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: podinfo}, spec: {rules: [{host: web.example.com, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: podinfo, port: {number: 80}}}}]}}]}}
