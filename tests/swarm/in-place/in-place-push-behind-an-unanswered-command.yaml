life: v1
title: a push does not wait for the answer to a command that the server puts off
canary: {service: null, provider: kubernetes, progressDeadlineSeconds: 240, analysis: {interval: 60s, threshold: 3, maxWeight: 40, stepWeight: 10}}
timeline:
- {at: 219205ms, deploy: v2}
- {at: 399120ms, fail: create Event, status: 429, retryAfter: 60s, for: 20m}
- {at: 483329ms, command: abort}
- {at: 527566ms, deploy: v1}
expect: {phase: Succeeded, promoted: v1}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
