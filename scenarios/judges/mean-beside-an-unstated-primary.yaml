title: a number for a mean without a bound stands beside a primary of 100 ms
canary:
  apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata:
    name: podinfo
    namespace: test
    annotations: {coalmine.dev/series: istio}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
    service: {port: 80}
    analysis:
      interval: 1m
      threshold: 2
      stepWeights: [20, 50]
      metrics:
        - {name: request-success-rate, thresholdRange: {min: 99}}
        - {name: request-mean-duration}
metrics:
  request-mean-duration: [200ms, 201ms]
expect:
  phase: Failed
  events: [Advance podinfo.test canary weight 50, "/201.00 > 200, more than twice the primary/"]
