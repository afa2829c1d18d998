title: a disaster is rolled back at its first check
canary:
  apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata:
    name: podinfo
    namespace: test
    annotations: {coalmine.dev/judge.request-success-rate: threshold gather=100 disaster=10}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
    service: {port: 80}
    analysis:
      interval: 1m
      threshold: 3
      stepWeights: [20, 50]
      metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
model: {requests: 1, versions: {v2: {errors: 100%}}}
expect:
  phase: Failed
  events:
    - {text: /success rate 0.00% < 99%/, count: 1}
    - "Rolling back podinfo.test at once: far too many requests fail, but not on the primary"
