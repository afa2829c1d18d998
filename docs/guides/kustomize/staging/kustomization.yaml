namespace: staging
resources:
  - ../base
replicas: [{name: web, count: 2}]
patches:
  - target: {kind: HTTPRoute, name: web}
    patch: |
      - {op: replace, path: /spec/parentRefs/0/name, value: internal}
      - {op: replace, path: /spec/hostnames, value: [staging.example.com]}
