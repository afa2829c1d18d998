life: v1
title: a release goes on when its Ingress moves to another controller
canary: {provider: nginx, ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: podinfo}, analysis: {interval: 1m, stepWeights: [20, 50]}}
timeline:
  - {at: 150s, deploy: v2}
  - {at: 245s, apply: {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: podinfo}, spec: {ingressClassName: traefik}}}
until: 30m
expect: {phase: Succeeded, promoted: v2, canaryWeight: 0, canaryPods: 0, outage: 0s}
--- {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: podinfo}, spec: {ingressClassName: nginx, rules: [{host: shop.example.com, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: podinfo, port: {number: 80}}}}]}}]}}
