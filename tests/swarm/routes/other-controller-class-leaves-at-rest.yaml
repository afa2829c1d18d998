life: v1
title: a release works after its Ingress has moved to ingress-nginx
canary: {provider: nginx, ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: podinfo}, analysis: {interval: 1m, stepWeights: [20, 50]}}
timeline:
  - {at: 100s, apply: {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: podinfo}, spec: {ingressClassName: nginx}}}
  - {at: 150s, deploy: v2}
until: 30m
expect: {phase: Succeeded, promoted: v2, canaryWeight: 0, canaryPods: 0, outage: 0s}
--- {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: podinfo}, spec: {ingressClassName: traefik, rules: [{host: shop.example.com, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: podinfo, port: {number: 80}}}}]}}]}}
