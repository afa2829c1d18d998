life: v1
title: the new canary Ingress of each release is no undone write
canary: {provider: nginx, ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: podinfo}, analysis: {interval: 1m}}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 20m, deploy: v3}
  - {at: 35m, deploy: v4}
  - {at: 50m, deploy: v5}
  - {at: 65m, deploy: v6}
until: 80m
expect: {phase: Succeeded, promoted: v6, never: {event: keeps undoing}}
--- {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: podinfo}, spec: {ingressClassName: traefik, rules: [{host: shop.example.com, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: podinfo, port: {number: 80}}}}]}}]}}
