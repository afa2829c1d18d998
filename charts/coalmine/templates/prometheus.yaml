{{- if .Values.prometheus.install }}
{{- $name := print (include "coalmine.fullname" .) "-prometheus" }}
{{- $config := .Files.Get "files/prometheus.yml" }}
{{- if not (regexMatch ":(latest|v?[3-9]([.@-]|$))" .Values.prometheus.image) }}
{{- /* The image may be Prometheus 2, which would not start. */}}
{{- $config = regexReplaceAll " *(fallback_scrape_protocol|keep_dropped_targets):.*\n" $config "" }}
{{- end }}
{{- if not .Values.prometheus.scrapeKubelets }}
{{- /* That job is the last. */}}
{{- $config = splitList "- job_name: kubernetes-cadvisor" $config | first }}
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "coalmine.metadata" (list . "-prometheus") | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels: {{- include "coalmine.labels" . | nindent 4 }}
rules:
- apiGroups: [""]
  resources: [pods, nodes]
  verbs: [get, list, watch]
{{- if .Values.prometheus.scrapeKubelets }}
- apiGroups: [""]
  resources: [nodes/proxy]
  verbs: [get]
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
  labels: {{- include "coalmine.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }}}
subjects:
- {kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace }}}
---
apiVersion: v1
kind: ConfigMap
metadata: {{- include "coalmine.metadata" (list . "-prometheus") | nindent 2 }}
data:
  prometheus.yml: | {{- $config | nindent 4 }}
---
apiVersion: v1
kind: Service
metadata: {{- include "coalmine.metadata" (list . "-prometheus") | nindent 2 }}
spec:
  selector: {app.kubernetes.io/name: {{ include "coalmine.name" . }}-prometheus, app.kubernetes.io/instance: {{ .Release.Name }}}
  ports: [{name: http, port: 9090, targetPort: http}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "coalmine.metadata" (list . "-prometheus") | nindent 2 }}
spec:
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/name: {{ include "coalmine.name" . }}-prometheus, app.kubernetes.io/instance: {{ .Release.Name }}}
  template:
    metadata:
      labels: {app.kubernetes.io/name: {{ include "coalmine.name" . }}-prometheus, app.kubernetes.io/instance: {{ .Release.Name }}}
      annotations:
        appmesh.k8s.aws/sidecarInjectorWebhook: disabled
        sidecar.istio.io/inject: "false"
        checksum/config: {{ sha256sum $config }}
    spec:
      serviceAccountName: {{ $name }}
      {{- with .Values.prometheus.pullSecret }}
      imagePullSecrets: [{name: {{ . }}}]
      {{- end }}
      containers:
      - name: prometheus
        image: {{ .Values.prometheus.image }}
        args:
        - --config.file=/etc/prometheus/prometheus.yml
        - --storage.tsdb.path=/prometheus
        - --storage.tsdb.retention.time={{ .Values.prometheus.retention }}
        ports: [{name: http, containerPort: 9090}]
        livenessProbe: {httpGet: {path: /-/healthy, port: http}}
        readinessProbe: {httpGet: {path: /-/ready, port: http}}
        resources: {requests: {cpu: 10m, memory: 128Mi}}
        volumeMounts:
        - {name: config, mountPath: /etc/prometheus}
        - {name: data, mountPath: /prometheus}
        {{- if .Values.prometheus.securityContext.enabled }}
        securityContext: {{- toYaml .Values.prometheus.securityContext.context | nindent 10 }}
        {{- end }}
      {{- with .Values.prometheus.securityContext }}
      {{- if and .enabled .context.runAsUser }}
      securityContext: {fsGroup: {{ int .context.runAsUser }}}
      {{- end }}
      {{- end }}
      volumes:
      - {name: config, configMap: {name: {{ $name }}}}
      - {name: data, emptyDir: {}}
{{- end }}
