apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
data:
  ERRORS: {{ .Values.errors | quote }}
