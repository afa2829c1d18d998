life: v1
title: a quota that allows a rolling update allows a release
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 10s}
timeline: [{at: 2m, quota: 10}, {at: 150s, deploy: v2}]
until: 15m
expect: {phase: Succeeded, promoted: v2, primaryPods: 8, canaryPods: 0}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 25%, maxUnavailable: 0}}}}
