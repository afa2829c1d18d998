# Kubernetes stops the canary's serving pods in the moment in which their successors are ready.
life: v1
title: by pods, a revert during the promotion keeps the pods that maxUnavailable promises
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [25, 50]}}
world: {replicas: 8, startup: 20s}
timeline:
  - {at: 4m50s, deploy: v2}
  - {at: 8m5s, deploy: v1}
until: 16m
expect:
  phase: Succeeded
  promoted: v1
  states:
    - {at: 8m4s, phase: Promoting, promoted: v2}
    - {at: 505200ms, serving: {above: 5}}
    - {at: 8m26s, serving: {above: 5}}
    - {at: 525300ms, serving: {above: 5}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
