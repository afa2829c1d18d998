# Every value of Flagger's chart is understood here, under its name: a values file written for Flagger can be given as it is.

image:
  # If you build the image yourself, name your registry here (docs/start/install.md).
  repository: ghcr.io/coalmine-dev/coalmine
  # Empty = the version that this chart is made for.
  tag: ""
  pullPolicy: IfNotPresent
  # Name of the Secret for a private registry; `pullSecrets` takes several.
  pullSecret: ""
  pullSecrets: []

# ---- what the operator does ------------------------------------------------------------------------------------------

# Provider of Canaries that name none; empty = istio.
meshProvider: ""
# Whose objects the operator may touch besides the workloads:
# istio, gatewayapi, appmesh, smi, contour, gloo, nginx, skipper, traefik, kuma, apisix, knative; the metric sources
# externalmetrics and keptn; or [all], or [none].
# Unset = istio, gatewayapi, and the one that meshProvider needs.
providers:
metricsServer: http://prometheus:9090
# For that server alone, never for an address in a Canary or MetricTemplate.
metricsServerAuth:
  # Such as {X-Scope-OrgID: shop}. They are visible in the pod's arguments.
  headers: {}
  # A Secret with a bearer token under the key `token`.
  tokenSecret: ""
  # Or a file in the pod, such as /var/run/secrets/kubernetes.io/serviceaccount/token.
  tokenFile: ""
# Watch this namespace only, with permissions in this namespace only; empty = all.
namespace: ""
# default or flagger-1.44
profile: default
# debug, info, warning, error
logLevel: info
# With more than one replica one leads and the others wait: leaderElection must be on. Unset = leaderElection.replicaCount, or 1.
replicas:
# true, or {enabled: true, replicaCount: 2} as in Flagger's chart. Unset = false.
leaderElection:
clusterName: ""
# How many rollouts may be under way at once; the others take turns. 0 = any number.
maxRollouts: 0
# The same in each namespace: a number, or a list such as "2,shop=5".
maxRolloutsPerNamespace: ""
# KEDA ScaledObjects as autoscalers; so with `providers: [all]`.
keda: false
# Read and copy Secrets and ConfigMaps that targets refer to: true or false, or {enabled: true} as in Flagger's chart. Unset = true.
configTracking:
# Delete copies of Secrets and ConfigMaps that primaries have left behind, for which the operator may delete both kinds. false: they stay
# until their Canary goes.
dropCopies: true
# Read pods, to see why a new version fails: a crash, too little memory, an image that cannot be pulled.
readPods: true
# With readPods, also label pods. Only Canaries with steps and the annotation coalmine.dev/weight-by: pods need this.
labelPods: true
# Refuse references to metric templates, alert providers and upstreams of other namespaces.
noCrossNamespaceRefs: false
# The API server runs the admission plugin OwnerReferencesPermissionEnforcement (OpenShift does): the owner of a copied ConfigMap or
# Secret is only changed by whoever may delete it. With dropCopies the operator may anyway.
ownerReferencesEnforced: false
# Labels by which pods of a workload are told, comma-separated; empty = app,name,app.kubernetes.io/name
selectorLabels: ""
# Prefixes of labels and annotations that the primary gets too, comma-separated; * = all
includeLabelPrefix: ""
# Prefix of the annotations of ingress-nginx; empty = nginx.ingress.kubernetes.io
ingressAnnotationsPrefix: ""
# Class of Contour's HTTPProxies.
ingressClass: ""
# Requests to the API server per second, and in a burst; empty = 100 and 250.
kubeconfigQPS: ""
kubeconfigBurst: ""
# Taken and without effect; --ticks in extraArgs bounds the work at one time.
threadiness: ""
# Any other option of `coalmine operator`.
extraArgs: []

# In-place mode (docs/guides/in-place.md): five mutating admission policies, and permissions on ReplicaSets. Needs Kubernetes 1.36, or the
# feature gate MutatingAdmissionPolicy.
inPlace:
  enabled: false

# Record every decision in /flight/flight.db, for `coalmine replay` (docs/operations/why.md).
record:
  enabled: false
  sizeMiB: 256
  keep: 336h
  # An existing PersistentVolumeClaim; empty = kept for the life of the pod.
  claim: ""

# The dashboard, served by the operator (docs/operations/ui.md). Without authentication it shows every rollout to whoever reaches it,
# and changes nothing.
ui:
  enabled: false
  # Names under which browsers reach it, besides localhost.
  hosts: []
  login:
    # An authenticating proxy that forwards requests to http://127.0.0.1:4871; its port must be named `ui`. Then each user
    # acts with their own RBAC permissions.
    container: {}
    userHeader: X-Forwarded-User
    groupsHeader: X-Forwarded-Groups
    # The only users and groups that the dashboard may impersonate. Empty = any, system:masters too.
    users: []
    groups: []

# A validating webhook that refuses Canaries with errors, and those over a budget of harm (docs/whatif/prove.md).
admission:
  enabled: false
  # Refuse nothing, and give the reasons as warnings.
  warnOnly: false
  # The budget, as for `coalmine prove`: 30, 5m, 1h. Empty = no limit.
  maxWeight: ""
  goneWithin: ""
  doneWithin: ""
  namespaceSelector: {}
  # An issuer of cert-manager for its certificate. Empty = Helm makes one.
  issuerRef: {}
  replicas: 1
  resources:
    requests: {cpu: 100m, memory: 32Mi}
    limits: {memory: 512Mi}

# The mesh's objects live in another cluster: a Secret with the kubeconfig for it.
controlplane:
  kubeconfig:
    secretName: ""
    key: kubeconfig

# ---- whom it tells ---------------------------------------------------------------------------------------------------
# Addresses are kept in a Secret, not in the Deployment.

slack:
  user: flagger
  channel: ""
  url: ""
  proxyUrl: ""
msteams:
  url: ""
  proxyUrl: ""
# Gets every event.
eventWebhook: ""
# Secret with the keys of environment variables (SLACK_URL, MSTEAMS_URL, EVENT_WEBHOOK_URL, ...).
envSecret: ""
env: []

# ---- permissions -----------------------------------------------------------------------------------------------------

serviceAccount:
  create: true
  # Empty = named after the release; "default" when none is created.
  name: ""
  annotations: {}
rbac:
  create: true
  # Add Canaries, MetricTemplates and AlertProviders to the cluster's roles `edit` and `admin`, and Canaries to `view`.
  userRoles: false
  # Kubernetes has no PodSecurityPolicy any more: only false is taken.
  pspEnabled: false
# Let the release own the CRDs, so that an upgrade changes them. Needs `helm install --skip-crds`, for helm installs them by itself otherwise.
crd:
  create: false
# Let the operator ask the Prometheus of Linkerd's viz extension.
linkerdAuthPolicy:
  create: false
  namespace: linkerd-viz

# ---- the pod ---------------------------------------------------------------------------------------------------------

nameOverride: ""
fullnameOverride: ""
annotations: {}
deploymentLabels: {}
podLabels: {}
podAnnotations:
  prometheus.io/scrape: "true"
  prometheus.io/port: "8080"
  appmesh.k8s.aws/sidecarInjectorWebhook: disabled
  linkerd.io/inject: enabled
podPriorityClassName: ""
# On OpenShift, which chooses the user itself, set runAsUser to null, here and under prometheus.
securityContext:
  enabled: true
  context:
    readOnlyRootFilesystem: true
    allowPrivilegeEscalation: false
    runAsNonRoot: true
    runAsUser: 10001
    capabilities: {drop: [ALL]}
    seccompProfile: {type: RuntimeDefault}
resources:
  requests: {cpu: 10m, memory: 16Mi}
  limits: {memory: 128Mi}
nodeSelector: {}
tolerations: []
# Templates are filled in.
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
    - weight: 100
      podAffinityTerm:
        topologyKey: kubernetes.io/hostname
        labelSelector:
          matchLabels:
            app.kubernetes.io/name: '{{ include "coalmine.name" . }}'
            app.kubernetes.io/instance: '{{ .Release.Name }}'
additionalVolumes: []
additionalVolumeMounts: []
podDisruptionBudget:
  enabled: false
  minAvailable: 1
# Who may reach the operator's port (metrics and probes): a list of NetworkPolicy peers; empty = everybody. No other port is open.
networkPolicy:
  enabled: false
  from: []

# ---- watching the operator -------------------------------------------------------------------------------------------

# For the Prometheus operator. Empty namespaces = that of the release. The alerts and dashboards below need honorLabels: true; without it,
# the label `namespace` names the operator's namespace instead of the Canary's.
podMonitor:
  enabled: false
  namespace: ""
  interval: 15s
  additionalLabels: {}
  honorLabels: false
serviceMonitor:
  enabled: false
  namespace: ""
  labels: {}
  honorLabels: false
# Alerts for the Prometheus operator (docs/operations/monitoring.md).
prometheusRule:
  enabled: false
  namespace: ""
  labels: {}
# Dashboards for Grafana, in a ConfigMap with the label that its sidecar looks for. Annotations can name a folder.
dashboards:
  enabled: false
  namespace: ""
  label: grafana_dashboard
  labelValue: "1"
  annotations: {}
# A small Prometheus that scrapes all annotated pods, for clusters that have none. metricsServer is not used then.
prometheus:
  install: false
  image: docker.io/prom/prometheus:v3.5.0
  pullSecret: ""
  retention: 2h
  # The containers' CPU and memory. That needs access to nodes/proxy, which GKE Autopilot and AKS Automatic deny.
  scrapeKubelets: true
  # On OpenShift, set this runAsUser to null too.
  securityContext:
    enabled: true
    context:
      readOnlyRootFilesystem: true
      allowPrivilegeEscalation: false
      runAsNonRoot: true
      runAsUser: 10001
      capabilities: {drop: [ALL]}
      seccompProfile: {type: RuntimeDefault}
