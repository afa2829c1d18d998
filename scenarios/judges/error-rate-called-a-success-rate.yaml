title: an error rate with only a max keeps its direction for Mann-Whitney, despite kind=success-rate
canary:
  apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata:
    name: podinfo
    namespace: test
    annotations: {coalmine.dev/judge.errors: mann-whitney kind=success-rate}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
    service: {port: 80}
    analysis:
      interval: 1m
      threshold: 1
      stepWeight: 10
      maxWeight: 80
      metrics: [{name: errors, query: 'errors{app="{{ target }}"}', interval: 1m, thresholdRange: {max: 5}}]
metrics:
  errors: {canary: 4, primary: 0.5}
expect:
  phase: Failed
  events:
    - Halt podinfo.test advancement errors failed its judge at 4.00
