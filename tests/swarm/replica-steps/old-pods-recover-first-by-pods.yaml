life: v1
title: a canary that recovers a moment later stays in the Service
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [20, 50]}}
world: {replicas: 10, startup: 60s}
timeline:
  - {at: 520s, deploy: v2}
  - {at: 850s, pods: {primary: down}}
  - {at: 850s, pods: {canary: down}}
  - {at: 880s, pods: {primary: up}}
  - {at: 883s, pods: {canary: up}}
until: 30m
expect: {promoted: v2, states: [{at: 849s, phase: Promoting}, {at: 886s, serving: {above: 8}}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
