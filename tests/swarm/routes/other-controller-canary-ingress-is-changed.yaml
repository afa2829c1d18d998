life: v1
title: a tool that keeps changing the canary Ingress of one release is named
canary: {provider: nginx, ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: podinfo}, analysis: {interval: 1m, stepWeights: [10, 20, 30, 40, 50]}}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 7m20s, apply: {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: podinfo-canary}, spec: {ingressClassName: other}}}
  - {at: 8m20s, apply: {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: podinfo-canary}, spec: {ingressClassName: other}}}
  - {at: 9m20s, apply: {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: podinfo-canary}, spec: {ingressClassName: other}}}
  - {at: 10m20s, apply: {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: podinfo-canary}, spec: {ingressClassName: other}}}
until: 30m
expect: {promoted: v2, event: keeps undoing /spec of Ingress podinfo-canary.test}
--- {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: podinfo}, spec: {ingressClassName: traefik, rules: [{host: shop.example.com, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: podinfo, port: {number: 80}}}}]}}]}}
