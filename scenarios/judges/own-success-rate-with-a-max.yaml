title: kind=success-rate makes low values the bad ones, also beside a max
canary:
  apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata:
    name: podinfo
    namespace: test
    annotations: {coalmine.dev/judge.orders: threshold kind=success-rate if-primary-fails=pass}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
    service: {port: 80}
    analysis:
      interval: 1m
      threshold: 1
      stepWeights: [10, 50]
      metrics: [{name: orders, query: 'orders{app="{{ target }}"}', interval: 1m, thresholdRange: {min: 99, max: 100}}]
metrics:
  orders: {canary: [98.4, 40], primary: 98.5}
expect:
  phase: Failed
  weights: [10, 50, 0]
