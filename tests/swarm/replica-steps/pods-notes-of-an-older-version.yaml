life: v1
title: a release goes on from the annotations that version 0.5.1 has left
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [50]}}
world: {replicas: 10}
timeline:
  - {at: 150s, deploy: v2}
  - {at: 150s, scale: 12}
  - at: 10m10s
    apply:
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: podinfo-primary
        labels: {coalmine.dev/split: null, coalmine.dev/asked: null, coalmine.dev/next-replicas: null, coalmine.dev/replicas: null}
        annotations: {coalmine.dev/split: 10 5 50 50, coalmine.dev/next-replicas: "12", coalmine.dev/replicas: 10 10}
  - {at: 10m10s, restart: true}
  - {at: 15m, command: approve}
until: 30m
expect: {promoted: v2, primaryPods: 12, states: [{at: 14m, canaryWeight: 50, primaryPods: 5, canaryPods: 5}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/step-lengths: 50=manual}}}
