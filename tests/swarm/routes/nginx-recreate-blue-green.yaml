life: v1
title: behind ingress-nginx, blue/green with Recreate loses no request
canary: {provider: nginx, ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: podinfo}, analysis: {interval: 1m, iterations: 2}}
world: {startup: 40s}
timeline:
  - {at: 5m, deploy: v2}
until: 40m
expect: {promoted: v2, outage: 0s, serving: 2}
--- {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: podinfo}, spec: {rules: [{host: web.example.com, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: podinfo, port: {number: 80}}}}]}}]}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {type: Recreate}}}
