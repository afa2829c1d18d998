# Every value of Flagger's chart for its load tester is understood here, under its name.
#
# The load tester runs the commands that it is sent, and asks nobody who he is. So only the operator reaches it (networkPolicy), and its
# account has no permissions (rbac), until you say otherwise.

image:
  # If you build the image yourself, name your registry here (docs/start/install.md).
  repository: ghcr.io/coalmine-dev/coalmine-loadtester
  # Empty = the version that this chart is made for.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecret: ""
# Gates are kept in memory: with more than one replica each has its own.
replicaCount: 1
# debug, info, warning, error
logLevel: info
cmd:
  # The longest time that a command may run.
  timeout: 1h
  # Serve only Canaries whose namespace this is found in. The caller writes the namespace himself: this tidies, it does not protect.
  namespaceRegexp: ""
env: []

service:
  type: ClusterIP
  port: 80

# Who may reach it: pods of the operator, and the NetworkPolicy peers in `from`. Needs a cluster network that enforces policies.
networkPolicy:
  enabled: true
  # Namespace of the operator; empty = any, and then a pod of anybody who gives it the operator's label.
  operatorNamespace: ""
  # app.kubernetes.io/name of the operator's pods
  operators: [coalmine, flagger]
  from: []

# Rights for hooks that call kubectl or helm. Whoever reaches the load tester has them too.
rbac:
  create: false
  # cluster = a ClusterRole; otherwise a Role in the namespace of the release
  scope: ""
  # For example [{apiGroups: [""], resources: [pods], verbs: [get, list]}]
  rules: []
  serviceAccountAnnotations: {}
# An existing account to use instead.
serviceAccountName: ""

nameOverride: ""
fullnameOverride: ""
podLabels: {}
podAnnotations: {}
podPriorityClassName: ""
securityContext:
  enabled: true
  context:
    readOnlyRootFilesystem: true
    allowPrivilegeEscalation: false
    runAsNonRoot: true
    runAsUser: 10001
    capabilities: {drop: [ALL]}
    seccompProfile: {type: RuntimeDefault}
podSecurityContext:
  enabled: false
  context:
    fsGroup: 10001
    fsGroupChangePolicy: OnRootMismatch
resources:
  requests: {cpu: 10m, memory: 64Mi}
nodeSelector: {}
tolerations: []
affinity: {}
# /tmp is writable without more.
volumes: []
volumeMounts: []
podDisruptionBudget:
  enabled: false
  minAvailable: 1

# A way in for meshes.
# App Mesh, API v1beta1: the name of the mesh, and the virtual services that tests call.
meshName: ""
backends: []
# App Mesh, API v1beta2.
appmesh:
  enabled: false
  backends: [podinfo, podinfo-canary]
# Istio, for tests that come from outside the cluster. Everybody who reaches the gateway may then run commands.
istio:
  enabled: false
  host: loadtester.example.com
  gateway: {enabled: false}
  # The certificate is in the Secret that has the name of the load tester's Service.
  tls: {enabled: false, httpsRedirect: false}
