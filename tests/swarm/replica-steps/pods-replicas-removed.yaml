life: v1
title: removing replicas takes no pod from a release by pods
canary: {provider: kubernetes, analysis: {stepWeights: [10, 50]}}
world: {replicas: 8}
timeline:
  - {at: 30s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {replicas: null}}}
  - {at: 55s, deploy: v2}
until: 10m
expect: {promoted: v2, primaryPods: 8, event: keeps its 8 pods}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
