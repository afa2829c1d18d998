resources:
  - deployment.yaml
  - service.yaml
  - route.yaml
configMapGenerator:
  - name: web
    literals: [ERRORS=0]
