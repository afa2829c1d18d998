title: a mean without a bound may be twice the primary's, and no more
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
  request-mean-duration: {canary: [160ms, 161ms], primary: 80ms}
expect:
  phase: Failed
  events: [Advance podinfo.test canary weight 50, "/161.00 > 160, more than twice the primary/"]
