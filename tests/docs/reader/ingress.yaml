---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: podinfo, namespace: prod}
spec:
  rules:
    - host: shop.example.com
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: podinfo, port: {number: 80}}}}
