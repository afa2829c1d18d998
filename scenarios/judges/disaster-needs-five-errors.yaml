title: three errors of three requests are no disaster
canary:
  apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata:
    name: podinfo
    namespace: test
    annotations: {coalmine.dev/judge.request-success-rate: threshold disaster=10}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
    service: {port: 80}
    analysis:
      interval: 1m
      threshold: 3
      stepWeights: [20, 50]
      metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
model: {requests: 0.3, versions: {v2: {errors: 100%}}}
expect:
  phase: Failed
  events: [/failed checks threshold reached 3/]
