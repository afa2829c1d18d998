life: v1
title: blue/green ends without a canary Ingress at rest
canary: {provider: nginx, ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: podinfo}, analysis: {interval: 1m, iterations: 2}}
timeline:
  - {at: 150s, deploy: v2}
until: 30m
expect: {phase: Succeeded, promoted: v2, canaryWeight: 0, canaryPods: 0, outage: 0s}
--- {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: podinfo}, spec: {ingressClassName: traefik, rules: [{host: shop.example.com, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: podinfo, port: {number: 80}}}}]}}]}}
