title: in a watch, nothing says whose fault a broken bound is
canary:
  apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata:
    name: podinfo
    namespace: test
    annotations: {coalmine.dev/judge.request-success-rate: threshold if-primary-fails=pass, coalmine.dev/watch: 3m}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
    service: {port: 80}
    analysis:
      interval: 1m
      threshold: 3
      stepWeights: [20, 50]
      metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
metrics:
  request-success-rate: {canary: [100, 100, 50, 100], primary: none}
expect:
  phase: Succeeded
  events: [/the primary has no users to compare with/]
