life: v1
title: a version that is pushed over a failing worker gets checks of its own
canary: {service: null, provider: kubernetes, progressDeadlineSeconds: 180, analysis: {interval: 10s, threshold: 5, maxWeight: 20, stepWeight: 10}}
world: {replicas: 3, startup: 12s}
timeline:
- {at: 38930ms, deploy: v2}
- {at: 95974ms, metrics: {request-success-rate: 10}}
- {at: 98642ms, deploy: v10}
expect: {phase: Failed, promoted: v1, states: [{at: 165s, failedChecks: 4}, {at: 180s, canaryPods: 0}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/step-lengths: promotion=manual}}}
