resources:
  - deployment.yaml
  - service.yaml
  - route.yaml
configMapGenerator:
  - name: web
    literals: [PODINFO_RANDOM_ERROR=false]
