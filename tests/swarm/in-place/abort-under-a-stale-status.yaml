# The second step stops an old pod just before the abort, and the ReplicaSet's status still counts it as ready.
life: v1
title: an abort keeps the rejected pods while the status counts a stopped old pod
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 2, stepWeights: [25, 50]}}
world: {replicas: 4, startup: 3s, staleStatus: 1500ms}
timeline: [{at: 60s, deploy: v2}, {at: 129900ms, command: abort}]
until: 5m
expect:
  phase: Failed
  states:
    - {at: 129300ms, primaryPods: 3}
    - {at: 129850ms, primaryPods: 2}
    - {at: 131s, primaryPods: 4, serving: 4}
    - {at: 140s, canaryPods: 0, serving: 4}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
