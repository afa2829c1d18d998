life: v1
title: the first pods of a bad worker are judged while the spec cannot be run
canary: {service: null, provider: kubernetes, progressDeadlineSeconds: 180, analysis: {interval: 20s, threshold: 3, maxWeight: 40, stepWeight: 10}}
timeline:
- {at: 63619ms, deploy: v2}
- {at: 87659ms, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/metric-error-budget: ten minutes}}}}
- {at: 3m, metrics: {request-success-rate: 10}}
expect: {phase: Failed, promoted: v1, canaryPods: 0}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
