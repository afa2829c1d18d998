life: v1
title: a replaced manifest loses a pause that no operator has seen
canary: {service: null, provider: kubernetes, progressDeadlineSeconds: 360, analysis: {interval: 20s, threshold: 3, maxWeight: 50, stepWeight: 10}}
expect: {promoted: v13}
timeline:
- {at: 119589ms, away: 394s}
- {at: 127792ms, command: pause}
- {at: 176832ms, replace: true}
- {at: 260420ms, deploy: v13}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
