title: anytime without bounds promotes no version whose few requests all fail
canary:
  apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata:
    name: podinfo
    namespace: test
    annotations: {coalmine.dev/judge.request-success-rate: anytime bounds=ignore}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
    service: {port: 80}
    analysis:
      interval: 1m
      threshold: 1
      stepWeights: [40, 50]
      metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
model:
  requests: 0.1
  versions: {default: {errors: 0%}, v2: {errors: 100%}}
expect:
  phase: Failed
  never: {phase: Promoting}
