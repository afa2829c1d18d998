title: a primary that is out of bounds excuses no value that is ten times as bad
canary:
  apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata:
    name: podinfo
    namespace: test
    annotations: {coalmine.dev/judge.errors: threshold if-primary-fails=pass}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
    service: {port: 80}
    analysis:
      interval: 1m
      threshold: 1
      stepWeights: [10, 50]
      metrics: [{name: errors, query: 'errors{app="{{ target }}"}', interval: 1m, thresholdRange: {max: 1}}]
metrics:
  errors: {canary: [14, 15], primary: 1.5}
expect:
  phase: Failed
  weights: [10, 50, 0]
