life: v1
title: with maxSurge 0, a promotion before the first step leaves a pod that serves
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [50]}}
world: {replicas: 2, startup: 10s}
timeline: [{at: 2m, quota: 2}, {at: 150s, deploy: v2}, {at: 200s, command: promote}]
until: 15m
expect: {phase: Succeeded, promoted: v2, primaryPods: 2, outage: 0}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}}}
