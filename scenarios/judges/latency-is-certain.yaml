title: a latency that is certain to fail does not wait for its requests
canary:
  apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata:
    name: podinfo
    namespace: test
    annotations: {coalmine.dev/judge.request-duration: threshold gather=100}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
    service: {port: 80}
    analysis:
      interval: 1m
      threshold: 3
      stepWeights: [20, 50]
      metrics: [{name: request-duration, interval: 1m, thresholdRange: {max: 500}}]
model:
  requests: 0.6
  versions: {default: {latency: {p50: 40ms, p99: 150ms}}, v2: {latency: {p50: 400ms, p99: 1500ms}}}
until: 8m # 100 requests would take 14 minutes
expect:
  phase: Failed
  events: [/failed checks threshold reached 3/]
