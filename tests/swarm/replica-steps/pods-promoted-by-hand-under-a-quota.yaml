life: v1
title: idle pods make room for a promotion before the first step
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [50]}}
world: {replicas: 6, startup: 10s}
timeline: [{at: 2m, quota: 7}, {at: 150s, deploy: v2}, {at: 200s, command: promote}]
until: 15m
expect: {phase: Succeeded, promoted: v2, primaryPods: 6}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}
