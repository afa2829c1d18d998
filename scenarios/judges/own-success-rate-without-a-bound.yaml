title: kind=success-rate makes low values the bad ones for Mann-Whitney, also without a bound
canary:
  apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata:
    name: podinfo
    namespace: test
    annotations: {coalmine.dev/judge.orders: mann-whitney kind=success-rate}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
    service: {port: 80}
    analysis:
      interval: 1m
      threshold: 1
      stepWeight: 10
      maxWeight: 80
      metrics: [{name: orders, query: 'orders{app="{{ target }}"}', interval: 1m}]
metrics:
  orders: {canary: 60, primary: 99.5}
expect:
  phase: Failed
  events:
    - Halt podinfo.test advancement orders failed its judge at 60.00
