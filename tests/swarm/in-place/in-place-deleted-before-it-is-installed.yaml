# The Deployment has lost its mark already, and the status names no version, when the 403 comes.
life: v1
title: one 403 does not end a deletion while a ReplicaSet is still marked
canary: {provider: kubernetes}
timeline:
- {at: 0s, fail: update Canary, holds: Initialized, status: 500}
- {at: 55s, fail: update ReplicaSet, status: 500, for: 10s}
- {at: 60s, delete: true}
- {at: 63s, fail: read ReplicaSet, status: 403, for: 6m}
until: 30m
expect: {pods: 2, event: Terminated canary, states: [{at: 7m, phase: Terminating}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
