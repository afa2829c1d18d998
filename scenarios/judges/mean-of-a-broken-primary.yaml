title: the fix of quick errors is slower than the primary, and passes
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
model:
  requests: 50
  versions:
    v1: {errors: 80%, latency: {p50: 4ms, p99: 9ms}}
    v2: {latency: {p50: 80ms, p99: 200ms}}
expect:
  phase: Succeeded
  events: [/the primary fails or refuses too many requests/]
