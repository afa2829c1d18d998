namespace: shop
resources:
  - ../base
  - hpa.yaml
patches:
  - target: {kind: HTTPRoute, name: web}
    patch: |
      - {op: replace, path: /spec/parentRefs/0/name, value: public}
      - {op: replace, path: /spec/hostnames, value: [shop.example.com]}
