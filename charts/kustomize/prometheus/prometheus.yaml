---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: coalmine-prometheus
  namespace: coalmine-system
  labels:
    app.kubernetes.io/name: coalmine
    app.kubernetes.io/instance: coalmine
    app.kubernetes.io/version: "0.21.0"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: coalmine-prometheus
  labels:
    app.kubernetes.io/name: coalmine
    app.kubernetes.io/instance: coalmine
    app.kubernetes.io/version: "0.21.0"
rules:
- apiGroups: [""]
  resources: [pods, nodes]
  verbs: [get, list, watch]
- apiGroups: [""]
  resources: [nodes/proxy]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: coalmine-prometheus
  labels:
    app.kubernetes.io/name: coalmine
    app.kubernetes.io/instance: coalmine
    app.kubernetes.io/version: "0.21.0"
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: coalmine-prometheus}
subjects:
- {kind: ServiceAccount, name: coalmine-prometheus, namespace: coalmine-system}
---
apiVersion: v1
kind: Service
metadata:
  name: coalmine-prometheus
  namespace: coalmine-system
  labels:
    app.kubernetes.io/name: coalmine
    app.kubernetes.io/instance: coalmine
    app.kubernetes.io/version: "0.21.0"
spec:
  selector: {app.kubernetes.io/name: coalmine-prometheus, app.kubernetes.io/instance: coalmine}
  ports: [{name: http, port: 9090, targetPort: http}]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: coalmine-prometheus
  namespace: coalmine-system
  labels:
    app.kubernetes.io/name: coalmine
    app.kubernetes.io/instance: coalmine
    app.kubernetes.io/version: "0.21.0"
spec:
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/name: coalmine-prometheus, app.kubernetes.io/instance: coalmine}
  template:
    metadata:
      labels: {app.kubernetes.io/name: coalmine-prometheus, app.kubernetes.io/instance: coalmine}
      annotations:
        appmesh.k8s.aws/sidecarInjectorWebhook: disabled
        sidecar.istio.io/inject: "false"
    spec:
      serviceAccountName: coalmine-prometheus
      containers:
      - name: prometheus
        image: docker.io/prom/prometheus:v3.5.3
        args:
        - --config.file=/etc/prometheus/prometheus.yml
        - --storage.tsdb.path=/prometheus
        - --storage.tsdb.retention.time=2h
        ports: [{name: http, containerPort: 9090}]
        livenessProbe: {httpGet: {path: /-/healthy, port: http}}
        readinessProbe: {httpGet: {path: /-/ready, port: http}}
        resources: {requests: {cpu: 10m, memory: 128Mi}}
        volumeMounts:
        - {name: config, mountPath: /etc/prometheus}
        - {name: data, mountPath: /prometheus}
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
      securityContext: {fsGroup: 10001}
      volumes:
      - {name: config, configMap: {name: coalmine-prometheus}}
      - {name: data, emptyDir: {}}

