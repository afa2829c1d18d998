life: v1
title: an abort ends before the first step, after the team's Ingress has gone
canary: {provider: nginx, ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: podinfo}, analysis: {interval: 1m, stepWeights: [20, 50]}}
timeline:
  - {at: 150s, deploy: v2}
  - {at: 185s, delete: Ingress/podinfo}
  - {at: 190s, command: abort}
until: 30m
expect: {phase: Failed, canaryPods: 0}
--- {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: podinfo}, spec: {ingressClassName: traefik, rules: [{host: shop.example.com, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: podinfo, port: {number: 80}}}}]}}]}}
