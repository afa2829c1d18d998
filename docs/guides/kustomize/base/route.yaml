apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: web
spec:
  parentRefs: [{name: internal, namespace: gateways}]
  hostnames: [web.example.com]
  rules:
    - backendRefs: [{name: web, port: 80}]
