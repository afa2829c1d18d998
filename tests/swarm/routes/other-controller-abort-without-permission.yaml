life: v1
title: an abort works although the operator may not delete Ingresses
canary: {provider: nginx, ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: podinfo}, analysis: {interval: 1m, stepWeights: [20, 50]}}
timeline:
  - {at: 0s, fail: delete Ingress, status: 403, for: 1h}
  - {at: 150s, deploy: v2}
  - {at: 250s, command: abort}
until: 30m
expect: {phase: Failed, promoted: v1, canaryWeight: 0, canaryPods: 0, outage: 0s, event: 'is idle, and may bypass the authentication of Ingress podinfo'}
--- {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: podinfo}, spec: {ingressClassName: traefik, rules: [{host: shop.example.com, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: podinfo, port: {number: 80}}}}]}}]}}
