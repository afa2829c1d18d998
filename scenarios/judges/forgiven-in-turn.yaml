title: two metrics that are bad in turn do not keep a release waiting for ever
canary:
  apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata:
    name: podinfo
    namespace: test
    annotations:
      coalmine.dev/judge.request-success-rate: consecutive k=2
      coalmine.dev/judge.request-duration: consecutive k=2
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
    service: {port: 80}
    analysis:
      interval: 1m
      threshold: 1
      stepWeights: [10, 20, 30, 40, 50]
      metrics:
        - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
        - {name: request-duration, interval: 1m, thresholdRange: {max: 500}}
metrics:
  request-success-rate: [90, 100, 90, 100, 90, 100, 90, 100, 90, 100, 90, 100]
  request-duration: [100, 900, 100, 900, 100, 900, 100, 900, 100, 900, 100, 900, 100]
expect:
  phase: Failed
  events:
    - {text: /canary weight 50/, at: 5m}
    - {text: /request-success-rate was only forgiven/, at: 6m}
    - {text: /request duration 900ms > 500ms/, at: 9m}
