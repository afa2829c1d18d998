life: v1
title: while all stable pods are down, those of a replaced and of a rejected version stay
canary: {provider: kubernetes, progressDeadlineSeconds: 360, analysis: {interval: 10s, threshold: 2, maxWeight: 50, stepWeight: 10}}
world: {replicas: 12, startup: 10s}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
- {at: 54004ms, deploy: v7}
- {at: 97117ms, pods: {primary: down}}
- {at: 99980ms, deploy: v2}
expect: {phase: Failed, promoted: v1, canaryPods: 12, outage: {below: 11s}} # the installation takes ten seconds
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/judge.request-success-rate: k-of-n k=1 n=8}}}
