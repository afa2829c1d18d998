life: v1
title: a deletion keeps a version at a closed gate off behind ingress-nginx
canary: {provider: nginx, ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web}, analysis: {webhooks: [{name: gate, type: confirm-promotion, url: "http://gate.test/"}]}}
hooks: {gate: 403}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 3m, delete: true}
expect: {promoted: v1, serving: 2, event: because the version in podinfo was waiting for an approval}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web}
spec:
  rules:
    - host: a.example.com
      http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: podinfo, port: {number: 80}}}}]}
