{{- if .Values.canary.enabled }}
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: {{ .Release.Name }}
  annotations:
    coalmine.dev/quick-revert: 24h
    {{- if not .Values.autoscaling.enabled }}
    coalmine.dev/replicas: {{ .Values.replicaCount | quote }}
    {{- end }}
    {{- if not .Values.gateway }}
    coalmine.dev/weight-by: pods
    {{- end }}
    coalmine.dev/judge.request-success-rate: threshold disaster=50
    coalmine.dev/series: http_requests_total namespace=kubernetes_namespace pod=kubernetes_pod_name missing-status=failed ignore.path=/readyz,/metrics
spec:
  provider: {{ if .Values.gateway }}gatewayapi:v1{{ else }}kubernetes{{ end }}
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ .Release.Name }}}
  {{- if .Values.autoscaling.enabled }}
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: {{ .Release.Name }}}
  {{- end }}
  service:
    port: 80
    targetPort: http
    {{- if .Values.gateway }}
    gatewayRefs: [{name: {{ .Values.gateway }}}]
    hosts: {{ toJson .Values.hosts }}
    {{- end }}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    {{- if and .Values.gateway .Values.autoscaling.enabled }}
    stepWeightPromotion: 25
    {{- end }}
    metrics:
      - name: request-success-rate
        thresholdRange: {min: 99}
        interval: 1m
{{- end }}
