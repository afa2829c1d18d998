{{- if .Values.gateway }}
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: {{ .Release.Name }}
spec:
  parentRefs: [{name: {{ .Values.gateway }}}]
  hostnames: [shop.example.com]
  rules:
    - backendRefs: [{name: {{ .Release.Name }}, port: 80}]
{{- end }}
