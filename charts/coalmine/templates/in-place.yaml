{{- /*
The guard of releases in place (docs/design/in-place.md): five policies that leave every object alone unless it has the annotation
coalmine.dev/stable or one of the labels coalmine.dev/held and coalmine.dev/restored. Applying one twice changes nothing, so several
releases of this chart may each install them. Only `adopt` has a paramKind: the API server can lose sight of parameters, and must still hold a push.
*/}}
{{- if include "coalmine.inPlace" . }}
{{- $stable := "metadata.?annotations[?'coalmine.dev/stable']" }}
{{- $desired := "metadata.?annotations[?'deployment.kubernetes.io/desired-replicas']" }}
{{- $revision := "metadata.?annotations[?'deployment.kubernetes.io/revision']" }}

{{- /* The Deployment controller may scale the stable ReplicaSet, but never replace its pods with those of another. */}}
{{ include "coalmine.policy" (list . "hold" "replicasets" "CREATE, UPDATE" "Fail") }}
  - name: guarded
    expression: object.{{ $stable }}.orValue('off') != 'off'
  variables:
  - name: asked
    expression: int(object.spec.replicas)
  - name: had
    expression: "oldObject == null ? 0 : int(oldObject.spec.replicas)"
  # The Deployment's replicas, now and when this ReplicaSet was last sized.
  - name: total
    expression: int(object.{{ $desired }}.orValue('-1'))
  - name: was
    expression: "oldObject == null ? -1 : int(oldObject.{{ $desired }}.orValue('-1'))"
  - name: rescaled
    expression: variables.total >= 0 && variables.was >= 0 && variables.total != variables.was
  - name: shrunk
    expression: (variables.had * variables.total + variables.was - 1) / variables.was
  - name: stable_size
    expression: >-
      !variables.rescaled ? [variables.asked, variables.had].max() :
      variables.total == 0 || variables.asked == variables.total ? variables.total :
      variables.total > variables.was ? [variables.total, variables.had + variables.total - variables.was].min() :
      [variables.shrunk, 1].max()
  - name: other_size
    expression: >-
      !variables.rescaled ? [variables.asked, variables.had].min() :
      variables.total < variables.was ? variables.shrunk : variables.had
  # A backup brings it back without its owner. Its Canary may not follow, so the annotation becomes a label, which holds nothing.
  # If the backup was made during a release, the stable version gets all pods.
  - name: restored
    expression: oldObject == null && size(object.metadata.?ownerReferences.orValue([])) == 0 && has(object.metadata.labels)
  - name: is_stable
    expression: object.{{ $stable }} == object.metadata.?labels[?'pod-template-hash']
  mutations:
  - patchType: JSONPatch
    jsonPatch:
      expression: >-
        variables.restored ?
        [JSONPatch{op: 'add', path: '/metadata/labels/coalmine.dev~1restored', value: object.{{ $stable }}.value()},
         JSONPatch{op: 'remove', path: '/metadata/annotations/coalmine.dev~1stable'},
         JSONPatch{op: 'replace', path: '/spec/replicas', value: variables.is_stable && variables.asked > 0 ? [variables.asked, variables.total].max() : 0}] :
        [JSONPatch{op: 'replace', path: '/spec/replicas', value: variables.is_stable ? variables.stable_size : variables.other_size}]

{{- /* The controller adopts a restored ReplicaSet before it scales it. If the Canary is back by then, `hold` applies again, even without the operator. */}}
{{ include "coalmine.policy" (list . "adopt" "replicasets" "UPDATE" "Ignore" "coalmine.dev/restored") }}
  - name: adopted
    expression: size(oldObject.metadata.?ownerReferences.orValue([])) == 0 && has(object.metadata.labels) && 'coalmine.dev/restored' in object.metadata.labels
  - name: has-canary
    expression: >-
      params != null && params.metadata.?annotations[?'coalmine.dev/in-place'].orValue('').trim().lowerAscii() == 'true' &&
      !has(params.metadata.deletionTimestamp) &&
      object.metadata.?ownerReferences.orValue([]).exists(o, o.kind == params.spec.targetRef.kind && o.name == params.spec.targetRef.name)
  mutations:
  - patchType: ApplyConfiguration
    applyConfiguration:
      expression: "Object{metadata: Object.metadata{annotations: {'coalmine.dev/stable': object.metadata.labels['coalmine.dev/restored']} } }"

{{- /* The annotation survives `kubectl replace` and `rollout undo`, and a copied manifest does not bring it along. Anybody may set it to off. */}}
{{ include "coalmine.policy" (list . "keep" "deployments" "CREATE, UPDATE" "Fail") }}
  - name: annotated
    expression: object.{{ $stable }}.hasValue() || (oldObject != null && oldObject.{{ $stable }}.hasValue())
  variables:
  - name: was_annotated
    expression: oldObject != null && oldObject.{{ $stable }}.hasValue()
  - name: ends_failure
    expression: >-
      variables.was_annotated && oldObject.?status.?conditions.orValue([]).exists(c, c.?reason.orValue('') == 'ProgressDeadlineExceeded') &&
      object.spec.template != oldObject.spec.template
  mutations:
  # If a push also changes the replicas, the controller reports on it before it counts a new revision. `clock` must know of it by then.
  - patchType: JSONPatch
    jsonPatch:
      expression: >-
        variables.ends_failure && object.{{ $revision }}.hasValue() ?
        [JSONPatch{op: 'remove', path: '/metadata/annotations/deployment.kubernetes.io~1revision'}] : []
  - patchType: JSONPatch
    jsonPatch:
      expression: >-
        !variables.was_annotated ? [JSONPatch{op: 'remove', path: '/metadata/annotations/coalmine.dev~1stable'}] :
        object.{{ $stable }}.orValue('') == 'off' ? [] :
        has(object.metadata.annotations) ?
        [JSONPatch{op: 'add', path: '/metadata/annotations/coalmine.dev~1stable', value: oldObject.{{ $stable }}.value()}] :
        [JSONPatch{op: 'add', path: '/metadata/annotations', value: {'coalmine.dev/stable': oldObject.{{ $stable }}.value()} }]

{{- /*
A deleted Canary leaves a rejected version paused, with a label. Helm does not wait for a paused Deployment, and never resumes it.
So the next template ends that pause, unless it is only a restart. If the version has changed an image, new annotations, labels and
variables of Reloader are a restart too. A Canary that has returned judges any change. The label goes with the pause, and a later pause is the user's.
*/}}
{{ include "coalmine.policy" (list . "resume" "deployments" "UPDATE" "Fail") }}
  - name: held
    expression: object.metadata.?labels[?'coalmine.dev/held'].hasValue()
  variables:
  - name: paused
    expression: object.spec.?paused.orValue(false)
  - name: notes
    expression: object.spec.template.metadata.?annotations.orValue({})
  - name: old_notes
    expression: oldObject.spec.template.metadata.?annotations.orValue({})
  - name: restarts
    expression: "['kubectl.kubernetes.io/restartedAt', 'reloader.stakater.com/last-reloaded-from']"
  {{- range $name, $object := dict "pod" "object" "old_pod" "oldObject" }}
  - name: {{ $name }}
    expression: {{ $object }}.spec.template.spec
  - name: {{ $name }}_reloads
    expression: variables.{{ $name }}.containers.map(c, c.?env.orValue([]).filter(e, e.name.startsWith('STAKATER_')))
  {{- end }}
  # CEL cannot compare all fields but one. Reloader changes nothing else, so these only matter if a deploy also drops its variable.
  - name: reloaded
    expression: >-
      variables.pod_reloads != variables.old_pod_reloads && size(variables.pod.containers) == size(variables.old_pod.containers) &&
      {{- range list "initContainers" "volumes" "serviceAccountName" "securityContext" "nodeSelector" "affinity" "tolerations" }}
      variables.pod.?{{ . }} == variables.old_pod.?{{ . }} &&
      {{- end }}
      variables.pod.containers.all(c, variables.old_pod.containers.exists(o, c.name == o.name &&
      {{- range list "image" "command" "args" "envFrom" "ports" "resources" "volumeMounts" "securityContext" "lifecycle" "startupProbe" "readinessProbe" "livenessProbe" }}
      c.?{{ . }} == o.?{{ . }} &&
      {{- end }}
      c.?env.orValue([]).filter(e, !e.name.startsWith('STAKATER_')) == o.?env.orValue([]).filter(e, !e.name.startsWith('STAKATER_'))))
  - name: pushed
    expression: >-
      oldObject.{{ $stable }}.orValue('off') != 'off' ? object.spec.template != oldObject.spec.template :
      object.metadata.labels['coalmine.dev/held'] == 'image' ? variables.pod != variables.old_pod && !variables.reloaded :
      object.spec.template.spec != oldObject.spec.template.spec ||
      object.spec.template.metadata.labels != oldObject.spec.template.metadata.labels ||
      variables.notes.exists(k, !(k in variables.restarts) && (!(k in variables.old_notes) || variables.old_notes[k] != variables.notes[k])) ||
      variables.old_notes.exists(k, !(k in variables.restarts) && !(k in variables.notes))
  mutations:
  - patchType: JSONPatch
    jsonPatch:
      expression: >-
        !variables.paused ? [JSONPatch{op: 'remove', path: '/metadata/labels/coalmine.dev~1held'}] :
        variables.pushed ? [JSONPatch{op: 'remove', path: '/metadata/labels/coalmine.dev~1held'}, JSONPatch{op: 'remove', path: '/spec/paused'}] : []

{{- /*
The condition Progressing speaks of the present template. A rejection stays while pods come and go, and ends with the next push.
A held Deployment loses NewReplicaSetAvailable, with which the controller would spin once the deadline has passed.
With one replica, the pod of a trial completes the Deployment once the stable ReplicaSet is deleted. kubectl reads only the counts, so that pod is not counted as updated.
*/}}
{{ include "coalmine.policy" (list . "clock" "deployments/status" "UPDATE" "Ignore") }}
  - name: guarded
    expression: oldObject.{{ $stable }}.orValue('off') != 'off'
  variables:
  - name: held
    expression: >-
      object.status.?replicas.orValue(0) != object.status.?updatedReplicas.orValue(0) ||
      (oldObject.spec.replicas > 0 && object.status.?replicas.orValue(0) == 0)
  - name: pushed
    expression: object.{{ $revision }}.orValue('none') != oldObject.{{ $revision }}.orValue('')
  - name: rejections
    expression: oldObject.status.?conditions.orValue([]).filter(c, c.?message.orValue('').startsWith('Coalmine rejected'))
  - name: at
    expression: object.status.?conditions.orValue([]).map(c, string(c.type)).indexOf('Progressing')
  - name: path
    expression: "'/status/conditions/' + string(variables.at)"
  - name: reason
    expression: object.status.conditions[variables.at].?reason.orValue('')
  # Only the message tells which ReplicaSet is complete.
  - name: too_early
    expression: >-
      variables.at >= 0 && variables.reason == 'NewReplicaSetAvailable' && !variables.held && object.status.?updatedReplicas.orValue(0) > 0 &&
      !object.status.conditions[variables.at].?message.orValue('').contains(oldObject.{{ $stable }}.value())
  # A running operator would have renewed the condition.
  - name: unjudged
    expression: >-
      variables.held && variables.reason == 'ProgressDeadlineExceeded' &&
      object.status.conditions[variables.at].?message.orValue('').startsWith('ReplicaSet') &&
      !object.status.conditions[variables.at].message.contains(oldObject.{{ $stable }}.value())
  - name: unfinished
    expression: oldObject.status.?conditions.orValue([]).filter(c, c.type == 'Progressing' && c.?reason.orValue('') != 'NewReplicaSetAvailable')
  # The old condition, if it stays. It is copied by its fields, because Kubernetes 1.37 cannot put an object into a patch.
  - name: kept
    expression: >-
      (variables.too_early ? variables.unfinished : variables.rejections).map(c, {
      {{- range list "status" "reason" "message" "lastUpdateTime" "lastTransitionTime" }}
      ?'{{ . }}': c.?{{ . }}.orValue(null) == null ? optional.none() : optional.of(string(c.{{ . }})),
      {{- end }}
      'type': 'Progressing'})
  mutations:
  - patchType: JSONPatch
    jsonPatch:
      expression: >-
        variables.at < 0 ? [] :
        variables.too_early && !variables.pushed && size(variables.kept) > 0 ?
        [JSONPatch{op: 'remove', path: '/status/updatedReplicas'}, JSONPatch{op: 'replace', path: variables.path, value: variables.kept[0]}] :
        variables.too_early ?
        [JSONPatch{op: 'remove', path: '/status/updatedReplicas'}, JSONPatch{op: 'remove', path: variables.path}] :
        variables.held && !variables.pushed && size(variables.kept) > 0 ?
        [JSONPatch{op: 'replace', path: variables.path, value: variables.kept[0]}] :
        (variables.held && variables.reason == 'NewReplicaSetAvailable') || (variables.pushed && variables.reason == 'ProgressDeadlineExceeded') ?
        [JSONPatch{op: 'remove', path: variables.path}] :
        variables.unjudged ?
        [JSONPatch{op: 'replace', path: variables.path + '/message', value:
         'Coalmine has not judged this version: its operator is not running, or the Canary is gone or cannot run. To roll it out unchecked, run: kubectl -n ' +
         request.namespace + ' annotate --overwrite deployment/' + request.name + ' replicaset/' + request.name + '-' + oldObject.{{ $stable }}.value() + ' coalmine.dev/stable=off'}] : []
{{- end }}
