# No rule knows a backup, so they would take v0 for a version that was promoted without checks.
life: v1
title: a Canary that finds restored ReplicaSets begins no release in the tick that installs it
canary: {provider: kubernetes}
world: {replicas: 4, startup: 3s}
rules: []
until: 3m
expect:
  phase: Initialized
  promoted: v0
  primaryPods: 4
  canaryPods: 0
  rollout: failed
  never: {phase: Progressing}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: podinfo-served, labels: {app: podinfo, pod-template-hash: served}, annotations: {coalmine.dev/stable: served}}, spec: {replicas: 4, selector: {matchLabels: {app: podinfo, pod-template-hash: served}}, template: {metadata: {labels: {app: podinfo, pod-template-hash: served}}, spec: {containers: [{name: podinfo, image: 'podinfo:v0'}]}}}}
