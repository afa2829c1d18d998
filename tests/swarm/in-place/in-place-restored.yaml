# The Deployment and the Canary are back first, so v1 rolls out. The backup had rejected it, and v0 served.
# No rule knows a backup, so they would take the return of v0 for a promotion without checks.
life: v1
title: a ReplicaSet from a backup brings back the version that served, and the other one gets no release
canary: {provider: kubernetes}
world: {replicas: 4, startup: 3s}
rules: []
timeline:
  - at: 30s
    apply:
      apiVersion: apps/v1
      kind: ReplicaSet
      metadata: {name: podinfo-served, labels: {app: podinfo, pod-template-hash: served}, annotations: {coalmine.dev/stable: served}}
      spec:
        replicas: 4
        selector: {matchLabels: {app: podinfo, pod-template-hash: served}}
        template: {metadata: {labels: {app: podinfo, pod-template-hash: served}}, spec: {containers: [{name: podinfo, image: 'podinfo:v0'}]}}
  - {at: 30s, scale: 5}
  - {at: 3m, deploy: v2}
until: 6m
expect:
  promoted: v2
  event: was restored from a backup
  states:
    - {at: 170s, promoted: v0, primaryPods: 5, canaryPods: 0, rollout: failed}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
