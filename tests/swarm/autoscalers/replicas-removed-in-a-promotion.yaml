life: v1
title: the default of one pod is not kept for the next release
canary: {analysis: {interval: 1m, stepWeights: [50]}}
world: {replicas: 8}
timeline:
  - {at: 150s, deploy: v2}
  - {at: 365s, deploy: v3}
  - {at: 365s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {replicas: null}}}
expect: {promoted: v3, primaryPods: 8, states: [{at: 364s, phase: Finalising}]}
