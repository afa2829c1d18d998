title: a metric with two queries counts a check as bad if one of them is
canary:
  apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata:
    name: podinfo
    namespace: test
    annotations: {coalmine.dev/judge.request-success-rate: consecutive k=2}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
    service: {port: 80}
    analysis:
      interval: 1m
      threshold: 1
      stepWeights: [10, 20, 30, 40, 50]
      metrics: [{name: request-success-rate, query: vector(1), interval: 1m, thresholdRange: {min: 99}}]
# The values go in turn to the built-in query and to the metric's own. Two bad ones in the first check count once.
metrics:
  request-success-rate: [0, 0, 100, 100, 100, 0, 100, 0]
expect:
  phase: Failed
  weights: [10, 20, 30, 40, 0]
