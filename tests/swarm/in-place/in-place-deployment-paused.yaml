life: v1
title: a pause of the Deployment does not reject a good version
canary: {provider: kubernetes, analysis: {interval: 60s, stepWeights: [25, 50]}}
world: {replicas: 4, startup: 3s}
timeline:
  - {at: 130s, deploy: v2}
  - {at: 150s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {paused: true}}}
  - {at: 18m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {paused: false}}}
until: 23m
expect: {promoted: v2, states: [{at: 17m, statusWeight: 25, canaryPods: 1}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
