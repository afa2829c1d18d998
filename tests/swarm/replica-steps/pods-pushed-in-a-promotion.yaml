life: v1
title: the judged pods serve until Kubernetes replaces them, and no old pod starts
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [50]}}
world: {replicas: 10, startup: 70s}
timeline:
  - {at: 330s, deploy: v2}
  - {at: 605s, deploy: v3}
until: 40m
expect:
  phase: Succeeded
  promoted: v3
  serving: 10
  never: {phase: Failed}
  # No pod of v3 is ready before 675s. The primary needs one start to update, and one to grow.
  states: [{at: 604s, phase: Promoting}, {at: 669s, serving: 10}, {at: 750s, serving: {above: 9}}]
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 25%, maxUnavailable: 0}}}}
