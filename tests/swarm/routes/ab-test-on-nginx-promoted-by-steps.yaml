life: v1
title: an A/B test on ingress-nginx ends although it has stepWeightPromotion
canary:
  provider: nginx
  ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web}
  analysis: {iterations: 2, stepWeightPromotion: 20, match: [{headers: {x-canary: {exact: insider}}}]}
timeline: [{at: 55s, deploy: v2}]
until: 10m
expect: {phase: Succeeded, promoted: v2, canaryPods: 0}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web}
spec:
  rules:
    - host: a.example.com
      http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: podinfo, port: {number: 80}}}}]}
