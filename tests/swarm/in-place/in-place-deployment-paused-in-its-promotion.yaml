life: v1
title: a pause holds the promotion, and its deadline
canary: {provider: kubernetes, analysis: {interval: 60s, stepWeights: [10]}}
world: {replicas: 8, startup: 30s}
timeline:
  - {at: 130s, deploy: v2}
  - {at: 230s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {paused: true}}}
  - {at: 18m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {paused: false}}}
until: 22m
expect: {phase: Succeeded, starts: 16, states: [{at: 17m, phase: Promoting, starts: {below: 16}}], never: {phase: Failed}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
