# The operator may ask the viz extension's Prometheus.
apiVersion: policy.linkerd.io/v1alpha1
kind: AuthorizationPolicy
metadata:
  name: prometheus-admin-coalmine
  namespace: linkerd-viz
  labels: {app.kubernetes.io/name: coalmine, app.kubernetes.io/instance: coalmine, app.kubernetes.io/version: 0.21.0}
spec:
  targetRef: {group: policy.linkerd.io, kind: Server, name: prometheus-admin}
  requiredAuthenticationRefs:
  - {kind: ServiceAccount, name: coalmine, namespace: coalmine-system}
