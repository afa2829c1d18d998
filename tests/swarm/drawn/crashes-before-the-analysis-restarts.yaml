life: v1
title: crashes before the analysis restarts
seed: 23000244
canary: {provider: kubernetes, progressDeadlineSeconds: 60, analysis: {interval: 60s, threshold: 3, iterations: 2}}
world: {replicas: 1, startup: 7s}
timeline:
- {at: 198657ms, deploy: v2}
- {at: 198657ms, scale: 2}
- {at: 198657ms, metrics: {request-success-rate: {error: starting}}}
- {at: 318500ms, metrics: {request-success-rate: 90}}
- {at: 378500ms, metrics: {request-success-rate: 100}}
- {at: 385715ms, deploy: v15}
- {at: 403200ms, pods: {canary: crash}}
- {at: 438500ms, metrics: {request-success-rate: 90}}
- {at: 463200ms, pods: {canary: crash}}
- {at: 498500ms, metrics: {request-success-rate: 100}}
- {at: 523200ms, pods: {canary: crash}}
- {at: 583200ms, pods: {canary: crash}}
- {at: 1398657ms, metrics: {request-success-rate: 100}}
until: 2898s
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: k-of-n k=3 n=5}}}
