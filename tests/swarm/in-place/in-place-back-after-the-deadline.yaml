life: v1
title: an operator that returns after the deadline makes deploy tools wait again at once
canary: {provider: kubernetes, progressDeadlineSeconds: 300, analysis: {interval: 10s, threshold: 2, maxWeight: 20, stepWeight: 10}}
world: {replicas: 8, startup: 9s}
timeline:
- {at: 31424ms, deploy: v2}
- {at: 42477ms, metrics: {request-success-rate: {value: 0, requests: 53}}}
- {at: 55425ms, away: 697s}
until: 1555s
expect: {phase: Failed, states: [{at: 750s, rollout: failed}, {at: 756s, rollout: waiting}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/judge.request-success-rate: threshold min-samples=100}}}
