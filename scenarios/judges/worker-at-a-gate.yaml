title: a worker that waits for its first step has work, so its checks pass
canary:
  apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata:
    name: podinfo
    namespace: test
    annotations: {coalmine.dev/weight-by: pods}
  spec:
    provider: kubernetes
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
    analysis:
      interval: 1m
      threshold: 1
      stepWeights: [20, 50]
      metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
      webhooks: [{name: gate, type: confirm-traffic-increase, url: 'http://gate.test/'}]
world: {replicas: 10}
hooks: {gate: {at: {0s: closed, 5m: open}}}
model: {requests: 100}
expect:
  phase: Succeeded
  never: {failedChecks: {above: 0}}
