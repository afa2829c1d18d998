title: a duration with only a max keeps its direction for Mann-Whitney, despite kind=success-rate
canary:
  apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata:
    name: podinfo
    namespace: test
    annotations: {coalmine.dev/judge.latency: mann-whitney kind=success-rate}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
    service: {port: 80}
    analysis:
      interval: 1m
      threshold: 1
      stepWeight: 10
      maxWeight: 80
      metrics: [{name: latency, query: 'latency{app="{{ target }}"}', interval: 1m, thresholdRange: {max: 100}}]
metrics:
  latency: {canary: 80, primary: 10}
expect:
  phase: Failed
  events:
    - Halt podinfo.test advancement latency failed its judge at 80.00
