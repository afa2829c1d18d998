life: v1
title: a Canary that only another controller's finalizer keeps restores its target
world: {replicas: 4, startup: 20s}
until: 700s
expect: {canaryPods: 4}
timeline:
- {at: 100s, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, finalizers: [example.com/keep]}}}
- {at: 200s, edit: {revertOnDeletion: true}}
- {at: 200s, delete: true}
- {at: 300s, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, finalizers: null}}}
