# An old pod stops just before the turn back. Kubernetes would count it as ready, and stop one new pod too many.
life: v1
title: a revert during a promotion keeps all pods while the status counts a stopped one
canary: {provider: kubernetes, analysis: {interval: 10s, stepWeights: [25]}}
world: {replicas: 8, startup: 3s, staleStatus: 1500ms}
timeline: [{at: 55s, deploy: v2}, {at: 82400ms, deploy: v1}]
until: 3m
expect:
  promoted: v1
  event: Revision reverted during the promotion
  states:
    - {at: 84s, serving: {above: 7}}
    - {at: 86s, serving: {above: 7}}
    - {at: 110s, phase: Succeeded, serving: 8}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
