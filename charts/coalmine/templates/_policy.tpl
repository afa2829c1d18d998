{{- /* The API of mutating admission policies in this cluster, or nothing. */ -}}
{{- define "coalmine.policyApi" -}}
{{- if .Capabilities.APIVersions.Has "admissionregistration.k8s.io/v1/MutatingAdmissionPolicy" -}}
admissionregistration.k8s.io/v1
{{- else if .Capabilities.APIVersions.Has "admissionregistration.k8s.io/v1beta1/MutatingAdmissionPolicy" -}}
admissionregistration.k8s.io/v1beta1
{{- else if semverCompare ">=1.36.0-0" .Capabilities.KubeVersion.Version -}}
admissionregistration.k8s.io/v1
{{- end -}}
{{- end -}}

{{- /* Policies have no namespace, so their names include the release's: (list $ NAME) */ -}}
{{- define "coalmine.policyName" -}}
{{- $ := index . 0 -}}
{{ index . 1 }}.{{ include "coalmine.fullname" $ }}.{{ $.Release.Namespace }}
{{- end -}}

{{- define "coalmine.policyMetadata" -}}
name: {{ include "coalmine.policyName" . }}
labels: {{- include "coalmine.labels" (index . 0) | nindent 2 }}
{{- /* Argo CD renders the chart without a look at the cluster, so the chart cannot refuse it anything. */}}
annotations: {argocd.argoproj.io/sync-options: "Prune=false,Delete=false"}
{{- end -}}

{{- /*
A binding, and its policy up to the first match condition: (list $ NAME RESOURCE OPERATIONS FAILURE-POLICY [LABEL])
With LABEL, the policy sees only objects that have it, and runs once for each Canary of their namespace, which is `params`.
*/ -}}
{{- define "coalmine.policy" -}}
{{- $ := index . 0 -}}
{{- $label := slice . 5 | first -}}
---
apiVersion: {{ include "coalmine.policyApi" $ }}
kind: MutatingAdmissionPolicyBinding
metadata: {{- include "coalmine.policyMetadata" . | nindent 2 }}
spec:
  policyName: {{ include "coalmine.policyName" . }}
  {{- if $label }}
  paramRef: {selector: {}, parameterNotFoundAction: Allow}
  {{- end }}
---
apiVersion: {{ include "coalmine.policyApi" $ }}
kind: MutatingAdmissionPolicy
metadata: {{- include "coalmine.policyMetadata" . | nindent 2 }}
spec:
  failurePolicy: {{ index . 4 }}
  reinvocationPolicy: Never
  {{- if $label }}
  paramKind: {apiVersion: flagger.app/v1beta1, kind: Canary}
  {{- end }}
  matchConstraints:
    {{- with $label }}
    objectSelector:
      matchExpressions: [{key: {{ . }}, operator: Exists}]
    {{- end }}
    {{- with $.Values.namespace }}
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: {{ quote . }}}
    {{- end }}
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [{{ index . 2 }}], operations: [{{ index . 3 }}]}
  matchConditions:
  - name: not-the-operator
    expression: request.?options.?fieldManager.orValue('') != 'coalmine-in-place'
{{- end -}}

{{- /* The Canaries whose policies this upgrade would take away: (list $ THE-OPERATOR'S-DEPLOYMENT) */ -}}
{{- define "coalmine.unguarded" -}}
{{- $ := index . 0 -}}
{{- $labels := dig "metadata" "labels" dict (index . 1) -}}
{{- if hasKey $labels "coalmine.dev/guards" -}}
{{- range (lookup "flagger.app/v1beta1" "Canary" (get $labels "coalmine.dev/guards") "").items -}}
{{- $inPlace := eq (dig "metadata" "annotations" "coalmine.dev/in-place" "" .) "true" -}}
{{- range dig "status" "conditions" list . }}{{ $inPlace = or $inPlace (eq .type "InPlace") }}{{ end -}}
{{- $guarded := and (include "coalmine.inPlace" $) (eq (default .metadata.namespace $.Values.namespace) .metadata.namespace) -}}
{{- if and $inPlace (not $guarded) }} {{ .metadata.namespace }}/{{ .metadata.name }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}
