life: v1
title: a push does not wait for Events that the server puts off
canary: {provider: kubernetes, progressDeadlineSeconds: 420, analysis: {interval: 20s, threshold: 4, maxWeight: 60, stepWeight: 10}}
timeline:
- {at: 183202ms, fail: create Event, status: 429, retryAfter: 60s, for: 20m}
- {at: 527328ms, deploy: v4}
expect: {phase: Succeeded, promoted: v4}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
