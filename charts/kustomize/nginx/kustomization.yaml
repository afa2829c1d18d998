# ingress-nginx, with a Prometheus of its own.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../base]
components: [../prometheus]
patches:
- target: {kind: Deployment, name: coalmine}
  patch: |
    - {op: add, path: /spec/template/spec/containers/0/args/-, value: "--mesh-provider=nginx"}
- target: {kind: ClusterRole, name: coalmine}
  patch: |
    - op: add
      path: /rules/-
      value: {apiGroups: [networking.k8s.io], resources: [ingresses], verbs: [get, list, watch, create, update, delete]}
