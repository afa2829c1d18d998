{{- /* Values that have two forms, ours and Flagger's, and values that follow from others. */ -}}

{{- /* A switch that is written `true` or `{enabled: true}`: (list VALUE DEFAULT). Prints true or nothing. */ -}}
{{- define "coalmine.on" -}}
{{- $value := index . 0 -}}
{{- if kindIs "map" $value }}{{ $value = dig "enabled" (index $ 1) $value }}{{ end -}}
{{- if kindIs "invalid" $value }}{{ $value = index . 1 }}{{ end -}}
{{- if and $value (ne (toString $value) "") }}true{{ end -}}
{{- end -}}

{{- define "coalmine.elects" -}}{{ include "coalmine.on" (list .Values.leaderElection false) }}{{- end -}}
{{- define "coalmine.tracks" -}}{{ include "coalmine.on" (list .Values.configTracking true) }}{{- end -}}
{{- define "coalmine.inPlace" -}}{{ include "coalmine.on" (list .Values.inPlace false) }}{{- end -}}
{{- define "coalmine.drops" -}}{{ if ne .Values.profile "flagger-1.44" }}{{ include "coalmine.on" (list .Values.dropCopies true) }}{{ end }}{{- end -}}

{{- define "coalmine.replicas" -}}
{{- $replicas := .Values.replicas -}}
{{- if and (kindIs "invalid" $replicas) (kindIs "map" .Values.leaderElection) }}{{ $replicas = .Values.leaderElection.replicaCount }}{{ end -}}
{{- if kindIs "invalid" $replicas }}1{{ else }}{{ int $replicas }}{{ end -}}
{{- end -}}

{{- /* A values file of Flagger may name Flagger's own image: then ours is meant. */ -}}
{{- define "coalmine.image" -}}
{{- $image := .Values.image -}}
{{- if eq $image.repository "ghcr.io/fluxcd/flagger" -}}
ghcr.io/coalmine-dev/coalmine:{{ .Chart.AppVersion }}
{{- else -}}
{{ $image.repository }}:{{ default .Chart.AppVersion $image.tag }}
{{- end -}}
{{- end -}}

{{- define "coalmine.metricsServer" -}}
{{- if .Values.prometheus.install }}http://{{ include "coalmine.fullname" . }}-prometheus:9090{{ else }}{{ .Values.metricsServer }}{{ end -}}
{{- end -}}

{{- define "coalmine.grafanaUrl" -}}{{ default (include "coalmine.metricsServer" .) .Values.grafana.url }}{{- end -}}

{{- define "coalmine.meshes" -}}
istio gatewayapi appmesh smi contour gloo nginx skipper traefik kuma apisix knative
{{- end -}}

{{- /* The providers whose objects may be touched, between commas. */ -}}
{{- define "coalmine.providers" -}}
{{- $all := concat (include "coalmine.meshes" . | splitList " ") (list "externalmetrics" "keptn") -}}
{{- $providers := .Values.providers -}}
{{- if kindIs "invalid" $providers -}}
{{- $providers = list "istio" "gatewayapi" (regexReplaceAll ":.*" (default "istio" .Values.meshProvider) "") -}}
{{- else if has "all" $providers -}}
{{- $providers = append $all "keda" -}}
{{- end -}}
{{- if or (has "linkerd" $providers) (has "osm" $providers) }}{{ $providers = append $providers "smi" }}{{ end -}}
,{{ join "," $providers }},
{{- end -}}

{{- /* The addresses that the operator gets from a Secret of the release, as YAML. */ -}}
{{- define "coalmine.addresses" -}}
{{- range $name, $value := dict "SLACK_URL" .Values.slack.url "SLACK_PROXY_URL" .Values.slack.proxyUrl "MSTEAMS_URL" .Values.msteams.url
      "MSTEAMS_PROXY_URL" .Values.msteams.proxyUrl "EVENT_WEBHOOK_URL" .Values.eventWebhook }}
{{- if $value }}
{{ $name }}: {{ $value | quote }}
{{- end }}
{{- end }}
{{- end -}}
