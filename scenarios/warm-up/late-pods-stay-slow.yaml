title: a version whose late pods stay slow is rolled back for its latency, not at the deadline
canary:
  apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata:
    name: podinfo
    namespace: test
    annotations: {coalmine.dev/in-place: "true", coalmine.dev/warm-up: 1m}
  spec:
    provider: kubernetes
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
    service: {port: 80}
    progressDeadlineSeconds: 300
    analysis:
      interval: 1m
      threshold: 1
      stepWeights: [20, 50, 80]
      metrics: [{name: request-duration, interval: 1m, thresholdRange: {max: 500}}]
world: {replicas: 10, startup: 230s}
model:
  requests: 100
  versions:
    default: {latency: {p50: 40ms, p99: 180ms}}
    v2: {latency: {p50: 40ms, p99: 180ms}, onset: {weight: 50, slowdown: 10}}
expect:
  phase: Failed
  events: [/its new pods are warming up/, /failed checks threshold reached/]
  never: {event: /no check was completed/}
