title: in in-place mode, pods that take most of the deadline to start still get their warm-up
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
    v2: {latency: {p50: 40ms, p99: 180ms}, coldPods: {for: 1m, slowdown: 10}}
expect:
  phase: Succeeded
  never: {phase: Failed}
  events: [/its new pods are warming up/]
