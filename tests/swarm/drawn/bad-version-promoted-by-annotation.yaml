life: v1
title: a person may promote a bad version with an annotation
canary: {provider: contour, progressDeadlineSeconds: 420, analysis: {interval: 20s, threshold: 5, iterations: 2}}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
- {at: 64742ms, deploy: v2}
- {at: 156131ms, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/command: '{"command":"promote","at":"noon"}'}}}}
expect: {promoted: v2}
