{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "coalmine.metadata" (list . "") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "coalmine.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
  - ports: [{port: http}{{ if .Values.ui.enabled }}, {port: ui}{{ end }}]
    {{- with .Values.networkPolicy.from }}
    from: {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- if and .Values.grafana.install .Values.prometheus.install .Values.networkPolicy.from }}
  {{- /* The dashboards need the operator's series. */}}
  - ports: [{port: http}]
    from:
    - podSelector:
        matchLabels: {app.kubernetes.io/name: {{ include "coalmine.name" . }}-prometheus, app.kubernetes.io/instance: {{ .Release.Name }}}
  {{- end }}
{{- end }}
