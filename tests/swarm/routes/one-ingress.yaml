# One Ingress with a path for each of two apps, each with its Canary: shop is released, pay is at rest.
life: v1
title: the release of one app takes nothing from the users of another in the same Ingress
timeline:
  - {at: 55s, canary: shop, deploy: v2}
until: 10m
expect:
  canaries:
    pay: {outage: 0s, promoted: v1}
    shop:
      promoted: v2
      outage: 0s
      states:
        - {at: 75s, canaryWeight: 20}
        - {at: 85s, canaryWeight: 40}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web}
spec:
  rules:
    - host: a.example.com
      http:
        paths:
          - {path: /shop, pathType: Prefix, backend: {service: {name: shop, port: {number: 80}}}}
          - {path: /pay, pathType: Prefix, backend: {service: {name: pay, port: {number: 80}}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  replicas: 2
  selector: {matchLabels: {app: shop}}
  template: {metadata: {labels: {app: shop}}, spec: {containers: [{name: c, image: "shop:v1"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: pay}
spec:
  replicas: 2
  selector: {matchLabels: {app: pay}}
  template: {metadata: {labels: {app: pay}}, spec: {containers: [{name: c, image: "pay:v1"}]}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: shop}
spec:
  provider: nginx
  ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web}
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}
  service: {port: 80}
  analysis: {interval: 10s, threshold: 3, maxWeight: 40, stepWeight: 20}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: pay}
spec:
  provider: nginx
  ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web}
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: pay}
  service: {port: 80}
  analysis: {interval: 10s, threshold: 3, maxWeight: 40, stepWeight: 20}
