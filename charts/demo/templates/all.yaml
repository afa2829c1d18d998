{{- $name := .Release.Name }}
{{- $analysis := .Values.canary.analysis }}
{{- if eq .Values.canary.provider "kubernetes" }}
{{- /* It cannot split traffic: blue/green. */}}
{{- $analysis = merge (omit $analysis "maxWeight" "stepWeight") (dict "iterations" 10) }}
{{- end }}
{{- /* Traefik's default buckets have no edge between 300 and 1200 ms, so 500 would act like 300. */}}
{{- $latency := ternary 1200 500 (eq .Values.canary.provider "traefik") }}
{{- range ($analysis).metrics }}
{{- if eq (toString (.thresholdRange).max) "auto" }}{{ $_ := set .thresholdRange "max" $latency }}{{ end }}
{{- end }}
{{- $own := has .Values.canary.provider (list "nginx" "skipper") }}
{{- $meta := printf "{name: %s, namespace: %s, labels: {app.kubernetes.io/name: demo, app.kubernetes.io/instance: %s, app.kubernetes.io/managed-by: %s}}" $name .Release.Namespace $name .Release.Service }}
apiVersion: apps/v1
kind: Deployment
metadata: {{ $meta }}
spec:
  {{- /* Later the operator sets the replicas, and Helm 4 would report a conflict. */}}
  {{- if and (not .Values.hpa.enabled) (or .Release.IsInstall (not .Values.canary.enabled)) }}
  replicas: {{ .Values.replicas }}
  {{- end }}
  selector: {matchLabels: {app: {{ $name }}}}
  template:
    metadata:
      labels:
        app: {{ $name }}
        {{- if .Values.faults.unready }}
        test/ready: never # for `coalmine cluster`, whose pods run nothing
        {{- end }}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9797"
        {{- if .Values.faults.error }}
        test/error-rate: 33% # for `coalmine cluster`, whose pods run nothing
        {{- end }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      {{- with .Values.image.pullSecret }}
      imagePullSecrets: [{name: {{ . }}}]
      {{- end }}
      containers:
      - name: podinfo
        image: {{ .Values.image.repository }}:{{ default (.Files.Get "files/values.yaml" | fromYaml).image.tag .Values.image.tag }}
        imagePullPolicy: {{ .Values.image.pullPolicy }}
        command:
        - ./podinfo
        - --port=9898
        - --port-metrics=9797
        - --random-error={{ .Values.faults.error }}
        - --random-delay={{ .Values.faults.delay }}
        {{- if .Values.faults.unready }}
        - --unready
        {{- end }}
        env:
        - {name: PODINFO_UI_MESSAGE, value: {{ .Values.message | quote }}}
        - {name: PODINFO_UI_COLOR, value: {{ .Values.color | quote }}}
        ports:
        - {name: http, containerPort: 9898}
        - {name: metrics, containerPort: 9797}
        livenessProbe: {httpGet: {path: /healthz, port: http}}
        readinessProbe: {httpGet: {path: /readyz, port: http}}
        lifecycle: {preStop: {exec: {command: [sleep, "10"]}}}
        resources: {{- toYaml .Values.resources | nindent 10 }}
        securityContext:
          readOnlyRootFilesystem: true
          allowPrivilegeEscalation: false
          runAsNonRoot: true
          runAsUser: 10001
          capabilities: {drop: [ALL]}
          seccompProfile: {type: RuntimeDefault}
        volumeMounts: [{name: data, mountPath: /data}]
      volumes: [{name: data, emptyDir: {}}]
{{- if .Values.hpa.enabled }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {{ $meta }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ $name }}}
  minReplicas: {{ .Values.hpa.minReplicas }}
  maxReplicas: {{ .Values.hpa.maxReplicas }}
  metrics:
  - {type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: {{ .Values.hpa.cpu }}}}}
{{- end }}
{{- if not .Values.canary.enabled }}
---
apiVersion: v1
kind: Service
metadata: {{ $meta }}
spec:
  selector: {app: {{ $name }}}
  ports: [{name: http, port: 80, targetPort: http}]
{{- end }}
{{- if $own }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {{ $meta }}
spec:
  ingressClassName: {{ .Values.canary.provider }}
  rules:
  - host: {{ .Values.ingress.host }}
    http:
      paths:
      - {path: /, pathType: Prefix, backend: {service: {name: {{ $name }}, port: {number: 80}}}}
{{- end }}
{{- if .Values.canary.enabled }}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {{ $meta }}
spec:
  {{- with .Values.canary.provider }}
  provider: {{ . | quote }}
  {{- end }}
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ $name }}}
  {{- if .Values.hpa.enabled }}
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: {{ $name }}}
  {{- end }}
  {{- if $own }}
  ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: {{ $name }}}
  {{- end }}
  progressDeadlineSeconds: {{ .Values.canary.progressDeadlineSeconds | default 60 }}
  service: {{- merge (deepCopy .Values.canary.service) (dict "port" 80 "targetPort" "http") | toYaml | nindent 4 }}
  analysis:
    {{- toYaml $analysis | nindent 4 }}
    {{- with .Values.canary.loadtester }}
    webhooks:
    - name: load-test
      url: {{ . }}
      timeout: 5s
      {{- if or $own (has $.Values.canary.provider (list "contour" "traefik")) }}
      metadata: {cmd: "hey -z 1m -q 10 -c 2 -host {{ $.Values.ingress.host }} {{ $.Values.ingress.address }}"}
      {{- else }}
      metadata: {cmd: "hey -z 1m -q 10 -c 2 http://{{ $name }}-canary.{{ $.Release.Namespace }}/"}
      {{- end }}
    {{- end }}
{{- end }}
