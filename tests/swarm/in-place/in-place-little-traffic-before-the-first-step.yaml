# The first step waits for its second pod, so the first checks come at weight 0.
life: v1
title: a good version that is checked before its first step is not rejected for few requests
seed: 2
canary: {provider: kubernetes, analysis: {interval: 10s, threshold: 4, maxWeight: 10, stepWeight: 10}}
world: {replicas: 16, startup: 7s, traffic: 3}
timeline:
- {at: 25m, deploy: v2}
until: 1h
expect: {phase: Succeeded, promoted: v2, never: {failedChecks: {above: 0}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
