title: in in-place mode, the first pods get a warm-up while a gate delays the first step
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
    analysis:
      interval: 1m
      threshold: 1
      stepWeights: [20, 50]
      metrics: [{name: request-duration, interval: 1m, thresholdRange: {max: 500}}]
      webhooks: [{name: gate, type: confirm-traffic-increase, url: 'http://gate.test/'}]
world: {replicas: 10}
hooks: {gate: {at: {0s: closed, 5m: open}}}
model:
  requests: 100
  versions:
    default: {latency: {p50: 40ms, p99: 180ms}}
    v2: {latency: {p50: 40ms, p99: 180ms}, coldPods: {for: 1m, slowdown: 10}}
expect:
  phase: Succeeded
  events: [/its new pods are warming up/, /canary weight 20/]
