life: v1
title: after a scale from zero, the old pods return as soon as writes are accepted again
canary: {provider: kubernetes, progressDeadlineSeconds: 300, analysis: {interval: 20s, threshold: 2, maxWeight: 60, stepWeight: 10}}
timeline:
- {at: 79917ms, deploy: v2}
- {at: 119287ms, metrics: {request-success-rate: {versions: {v2: {value: 0, requests: 13}, default: 100}}}}
- {at: 242070ms, scale: 0}
- {at: 632068ms, fail: update ReplicaSet, for: 77s}
- {at: 669970ms, scale: 6}
expect: {promoted: v1, states: [{at: 714s, primaryPods: 6, canaryPods: 0}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/step-lengths: 10=manual, coalmine.dev/judge.request-success-rate: threshold min-samples=100}}}
