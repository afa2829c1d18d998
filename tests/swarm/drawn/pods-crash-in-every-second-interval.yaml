life: v1
title: by pods, the new pods crash in every second interval
seed: 910191
canary: {provider: kubernetes, progressDeadlineSeconds: 600, analysis: {interval: 10s, threshold: 2, maxWeight: 40, stepWeight: 10}}
world: {replicas: 6, startup: 2s}
timeline:
- {at: 37671ms, deploy: v2}
- {at: 61911ms, pods: {canary: crash}}
- {at: 81911ms, pods: {canary: crash}}
- {at: 101911ms, pods: {canary: crash}}
- {at: 121911ms, pods: {canary: crash}}
- {at: 141911ms, pods: {canary: crash}}
- {at: 161911ms, pods: {canary: crash}}
- {at: 181911ms, pods: {canary: crash}}
until: 1681s
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
