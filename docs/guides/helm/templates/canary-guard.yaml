{{- /*
Refuses an upgrade that changes canary.enabled or canary.handedOver in an order that would cut off traffic.
It cannot stop a rollback, which renders nothing. `helm template` and Argo CD look nothing up, so there it does nothing.

In your own chart, set $name to the name of the Service and the Canary, such as: include "web.fullname" .
*/}}
{{- $name := .Release.Name }}
{{- $enabled := .Values.canary.enabled }}
{{- $handedOver := .Values.canary.handedOver }}
{{- $service := lookup "v1" "Service" .Release.Namespace $name | dig "metadata" dict }}
{{- $fromChart := dig "annotations" "meta.helm.sh/release-name" "" $service }}
{{- $kept := dig "annotations" "helm.sh/resource-policy" "" $service }}
{{- $primary := lookup "apps/v1" "Deployment" .Release.Namespace (print $name "-primary") }}
{{- $canary := dict }}
{{- /* Only an environment with a Canary needs the permission to read one. */}}
{{- if and (.Capabilities.APIVersions.Has "flagger.app/v1beta1") (or $enabled $primary) }}
{{- $canary = lookup "flagger.app/v1beta1" "Canary" .Release.Namespace $name }}
{{- end }}
{{- /* The primary of a deleted Canary serves until the Deployment has ready pods. */}}
{{- $outlives := and (not $canary) (dig "metadata" "annotations" "coalmine.dev/deletion" "" $primary) }}
{{- $initialized := or $outlives (ne (dig "status" "phase" "Initializing" $canary) "Initializing") }}
{{- /* A Service with a second owner outlives its Canary. */}}
{{- $stays := or $enabled (gt (len (default list $service.ownerReferences)) 1) }}
{{- if and $enabled (dig "metadata" "deletionTimestamp" "" $canary) }}
{{- fail "keep canary.enabled false until the old Canary is gone" }}
{{- else if and $canary $service.ownerReferences (not (and $stays $handedOver)) }}
{{- fail "the Canary owns the Service and the route; keep canary.handedOver true until it is gone, and if it is their only owner, remove the ownerReferences of both before you set canary.enabled to false" }}
{{- else if and $handedOver $fromChart (not (and $initialized $kept)) }}
{{- fail "keep canary.handedOver false until a Canary is Initialized and the Service has helm.sh/resource-policy: keep" }}
{{- else if and $initialized (not $enabled) (not $handedOver) }}
{{- fail "canary.handedOver must be true until the Canary and its primary are gone" }}
{{- end }}
