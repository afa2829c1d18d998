# Istio, with the Prometheus of its addons.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../base]
patches:
- target: {kind: Deployment, name: coalmine}
  patch: |
    - {op: replace, path: /spec/template/spec/containers/0/args/0, value: "--metrics-server=http://prometheus.istio-system:9090"}
    - {op: add, path: /spec/template/spec/containers/0/args/-, value: "--mesh-provider=istio"}
- target: {kind: ClusterRole, name: coalmine}
  patch: |
    - op: add
      path: /rules/-
      value: {apiGroups: [networking.istio.io], resources: [virtualservices, destinationrules], verbs: [get, list, watch, create, update]}
    - op: add
      path: /rules/-
      value: {apiGroups: [security.istio.io], resources: [authorizationpolicies, peerauthentications, requestauthentications], verbs: [create, update, delete]}
    - op: add
      path: /rules/-
      value: {apiGroups: [networking.istio.io], resources: [sidecars], verbs: [create, update, delete]}
