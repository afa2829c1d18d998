{{- define "loadtester.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 63 | trimSuffix "-" -}}
{{- end -}}

{{- /* The name of the release, with `loadtester` in it: Canaries know the Service by this name. */ -}}
{{- define "loadtester.fullname" -}}
{{- $name := include "loadtester.name" . -}}
{{- if .Values.fullnameOverride -}}
{{- $name = .Values.fullnameOverride -}}
{{- else if contains $name .Release.Name -}}
{{- $name = .Release.Name -}}
{{- else -}}
{{- $name = printf "%s-%s" .Release.Name $name -}}
{{- end -}}
{{- $name | trunc 63 | trimSuffix "-" -}}
{{- end -}}

{{- define "loadtester.selector" -}}
app: {{ include "loadtester.name" . }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{- define "loadtester.metadata" -}}
name: {{ include "loadtester.fullname" . }}
{{ include "loadtester.namespace-and-labels" . }}
{{- end -}}

{{- define "loadtester.namespace-and-labels" -}}
namespace: {{ .Release.Namespace }}
labels:
  {{- include "loadtester.selector" . | nindent 2 }}
  app.kubernetes.io/name: {{ include "loadtester.name" . }}
  app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
  app.kubernetes.io/managed-by: {{ .Release.Service }}
  helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version | replace "+" "_" }}
{{- end -}}

{{- define "loadtester.account" -}}
{{- default (include "loadtester.fullname" .) .Values.serviceAccountName -}}
{{- end -}}

{{- /* The name of the Secret with the key, and of its ServiceAccount; nothing if calls need no signature. */ -}}
{{- define "loadtester.key" -}}
{{- if ne (toString .Values.allowUnsigned) "true" }}{{ include "loadtester.fullname" . }}-key{{ end -}}
{{- end -}}

{{- /* Whether `env` has a token, which takes the place of signatures. */ -}}
{{- define "loadtester.has-token" -}}
{{- range .Values.env }}{{ if eq .name "LOADTESTER_TOKEN" }}true{{ end }}{{ end -}}
{{- end -}}

{{- /* A values file of Flagger may name its image: then ours is meant. */ -}}
{{- define "loadtester.image" -}}
{{- $image := .Values.image -}}
{{- if eq $image.repository "ghcr.io/fluxcd/flagger-loadtester" -}}
ghcr.io/coalmine-dev/coalmine-loadtester:{{ .Chart.AppVersion }}
{{- else -}}
{{ $image.repository }}:{{ default .Chart.AppVersion $image.tag }}
{{- end -}}
{{- end -}}

{{- /* Whether the user's own volume is at /tmp. */ -}}
{{- define "loadtester.has-tmp" -}}
{{- range .Values.volumeMounts }}{{ if eq (trimSuffix "/" .mountPath) "/tmp" }}true{{ end }}{{ end -}}
{{- end -}}
