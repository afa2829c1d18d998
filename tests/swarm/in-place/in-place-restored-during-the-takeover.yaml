# Kubernetes adopts the ReplicaSet after the operator has chosen the stable version, and before it sizes the others.
# No rule knows a backup, so they would take the return of v0 for a promotion without checks.
life: v1
title: a ReplicaSet from a backup that returns during the takeover brings back the version that served
canary: {provider: kubernetes}
world: {replicas: 4, startup: 3s}
rules: []
timeline:
  - at: 1s
    request: 7
    apply:
      apiVersion: apps/v1
      kind: ReplicaSet
      metadata: {name: podinfo-served, labels: {app: podinfo, pod-template-hash: served}, annotations: {coalmine.dev/stable: served}}
      spec:
        replicas: 4
        selector: {matchLabels: {app: podinfo, pod-template-hash: served}}
        template: {metadata: {labels: {app: podinfo, pod-template-hash: served}}, spec: {containers: [{name: podinfo, image: 'podinfo:v0'}]}}
until: 5m
expect: {phase: Initialized, promoted: v0, primaryPods: 4, canaryPods: 0, never: {phase: Progressing}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
