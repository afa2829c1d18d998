# Both releases want two pods at their first step, and the second one has only one by then.
life: v1
title: the first step labels its pods, whatever the release before has labelled
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [10, 50]}}
world: {replicas: 19}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline: [{at: 150s, deploy: v2}, {at: 9m30s, deploy: v3}]
until: 30m
expect: {promoted: v3, states: [{at: 660200ms, statusWeight: 10, canaryWeight: 6}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}}}
