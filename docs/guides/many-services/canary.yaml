{{- /* The value canary.file is the output of `coalmine init`. A values.schema.json must allow that string. */}}
{{- if .Values.canary.enabled }}
{{ tpl (required "pass --set-file canary.file=FILE" .Values.canary.file) . }}
{{- end }}
