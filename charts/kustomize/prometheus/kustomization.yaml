# A small Prometheus that scrapes all annotated pods, and the operator asks it.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [prometheus.yaml]
configMapGenerator:
- name: coalmine-prometheus
  namespace: coalmine-system
  files: [prometheus.yml]
  options:
    disableNameSuffixHash: true
    labels: {app.kubernetes.io/name: coalmine, app.kubernetes.io/instance: coalmine, app.kubernetes.io/version: 0.21.0}
patches:
- target: {kind: Deployment, name: coalmine}
  patch: |
    - {op: replace, path: /spec/template/spec/containers/0/args/0, value: "--metrics-server=http://coalmine-prometheus:9090"}
