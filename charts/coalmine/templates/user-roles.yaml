{{- /* Rights for people. `view` gets no MetricTemplates and AlertProviders, because their addresses and headers may hold tokens. */ -}}
{{- if .Values.rbac.userRoles }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "coalmine.fullname" . }}-edit
  labels: {{- include "coalmine.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
- apiGroups: [flagger.app]
  resources: [canaries, metrictemplates, alertproviders]
  verbs: [get, list, watch, create, update, patch, delete, deletecollection]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "coalmine.fullname" . }}-view
  labels: {{- include "coalmine.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
- apiGroups: [flagger.app]
  resources: [canaries]
  verbs: [get, list, watch]
{{- end }}
