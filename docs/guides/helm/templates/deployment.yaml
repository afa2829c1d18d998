apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
spec:
  {{- if not (or .Values.autoscaling.enabled .Values.canary.handedOver) }}
  replicas: {{ .Values.replicaCount }}
  {{- end }}
  selector:
    matchLabels: {app: {{ .Release.Name }}}
  template:
    metadata:
      labels: {app: {{ .Release.Name }}, app.kubernetes.io/part-of: {{ .Release.Name }}}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "9898"}
    spec:
      containers:
        - name: podinfo
          image: {{ .Values.image.repository }}:{{ .Values.image.tag }}
          envFrom: [{configMapRef: {name: {{ .Release.Name }}}}]
          ports: [{name: http, containerPort: 9898}]
          resources: {requests: {cpu: 10m}}
          readinessProbe: {httpGet: {path: /readyz, port: http}}
          lifecycle: {preStop: {exec: {command: [sleep, "10"]}}}
