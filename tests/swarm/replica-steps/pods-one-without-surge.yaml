life: v1
title: one pod with maxSurge 0 gets a second one, and an Event says so
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [50]}}
world: {replicas: 1}
timeline: [{at: 150s, deploy: v2}]
until: 15m
expect: {phase: Succeeded, promoted: v2, primaryPods: 1, outage: 0, event: exceeds maxSurge by one}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}}}
