---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: coalmine
  namespace: coalmine-system
  labels:
    app.kubernetes.io/name: coalmine
    app.kubernetes.io/instance: coalmine
    app.kubernetes.io/version: "0.21.0"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: coalmine
  labels:
    app.kubernetes.io/name: coalmine
    app.kubernetes.io/instance: coalmine
    app.kubernetes.io/version: "0.21.0"
rules:
- apiGroups: [flagger.app]
  resources: [canaries]
  verbs: [get, list, watch, patch]
- apiGroups: [flagger.app]
  resources: [canaries/status]
  verbs: [update]
- apiGroups: [flagger.app]
  resources: [canaries/finalizers]
  verbs: [update]
- apiGroups: [flagger.app]
  resources: [metrictemplates, alertproviders]
  verbs: [get, list, watch]
- apiGroups: [apps]
  resources: [deployments, daemonsets]
  verbs: [get, list, watch, create, update, patch]
- apiGroups: [""]
  resources: [services]
  verbs: [get, list, watch, create, update]
- apiGroups: [""]
  resources: [pods]
  verbs: [get, list, watch, patch]
- apiGroups: [""]
  resources: [events]
  verbs: [create, patch]
- apiGroups: [autoscaling]
  resources: [horizontalpodautoscalers]
  verbs: [get, list, watch, create, update, delete]
# what a takeover would leave behind
- apiGroups: [gateway.networking.k8s.io]
  resources: [backendtlspolicies]
  verbs: [list, watch]
- apiGroups: [gateway.envoyproxy.io]
  resources: [securitypolicies, backendtrafficpolicies]
  verbs: [list, watch]
- apiGroups: [gateway.kgateway.dev]
  resources: [trafficpolicies]
  verbs: [list, watch]
- apiGroups: [kuadrant.io]
  resources: [authpolicies]
  verbs: [list, watch]
- apiGroups: [networking.gke.io]
  resources: [gcpbackendpolicies, healthcheckpolicies]
  verbs: [list, watch]
- apiGroups: [gloo.solo.io]
  resources: [upstreams]
  verbs: [list, watch]
- apiGroups: [gateway.solo.io]
  resources: [virtualservices, routetables]
  verbs: [list, watch]
- apiGroups: [cilium.io]
  resources: [ciliumclusterwidenetworkpolicies]
  verbs: [list, watch]
- apiGroups: [policy.networking.k8s.io]
  resources: [adminnetworkpolicies, baselineadminnetworkpolicies, clusternetworkpolicies]
  verbs: [list, watch]
- apiGroups: [crd.projectcalico.org]
  resources: [networkpolicies, globalnetworkpolicies]
  verbs: [list, watch]
- apiGroups: [projectcalico.org]
  resources: [networkpolicies, globalnetworkpolicies]
  verbs: [list, watch]
# the primary gets copies of the policies that select its target
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [list, watch, create, update, delete]
- apiGroups: [cilium.io]
  resources: [ciliumnetworkpolicies]
  verbs: [list, watch, create, update, delete]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [list, watch, create, update, delete]
- apiGroups: [monitoring.coreos.com]
  resources: [podmonitors]
  verbs: [list, watch, create, update, delete]
- apiGroups: [security.istio.io]
  resources: [authorizationpolicies, peerauthentications, requestauthentications]
  verbs: [list, watch]
- apiGroups: [networking.istio.io]
  resources: [sidecars, destinationrules]
  verbs: [list, watch]
- apiGroups: [policy.linkerd.io]
  resources: [servers]
  verbs: [list, watch]
# a policy may select a Canary's namespace by its labels
- apiGroups: [""]
  resources: [namespaces]
  verbs: [get]
- apiGroups: [""]
  resources: [configmaps, secrets]
  verbs: [get, list, watch, create, update, delete]
- nonResourceURLs: [/version]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: coalmine
  labels:
    app.kubernetes.io/name: coalmine
    app.kubernetes.io/instance: coalmine
    app.kubernetes.io/version: "0.21.0"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: coalmine
subjects:
- kind: ServiceAccount
  name: coalmine
  namespace: coalmine-system

---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: coalmine
  namespace: coalmine-system
  labels:
    app.kubernetes.io/name: coalmine
    app.kubernetes.io/instance: coalmine
    app.kubernetes.io/version: "0.21.0"
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels:
      app.kubernetes.io/name: coalmine
      app.kubernetes.io/instance: coalmine
  template:
    metadata:
      labels:
        app.kubernetes.io/name: coalmine
        app.kubernetes.io/instance: coalmine
      annotations:
        appmesh.k8s.aws/sidecarInjectorWebhook: disabled
        linkerd.io/inject: enabled
        prometheus.io/port: "8080"
        prometheus.io/scrape: "true"
    spec:
      serviceAccountName: coalmine
      terminationGracePeriodSeconds: 30
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/instance: 'coalmine'
                  app.kubernetes.io/name: 'coalmine'
              topologyKey: kubernetes.io/hostname
            weight: 100
      containers:
      - name: coalmine
        image: ghcr.io/coalmine-dev/coalmine:0.21.0
        imagePullPolicy: IfNotPresent
        command: [coalmine, operator]
        args:
        - --metrics-server=http://prometheus:9090
        - "--log-level=info"
        - "--profile=default"
        - "--slack-user=flagger"
        ports: [{name: http, containerPort: 8080}]
        livenessProbe: {httpGet: {path: /healthz, port: http}, timeoutSeconds: 5}
        readinessProbe: {httpGet: {path: /readyz, port: http}, timeoutSeconds: 5}
        resources:
          limits:
            memory: 128Mi
          requests:
            cpu: 10m
            memory: 16Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
          runAsNonRoot: true
          runAsUser: 10001
          seccompProfile:
            type: RuntimeDefault
