title: each check of a long step gathers requests of its own
canary:
  apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata:
    name: podinfo
    namespace: test
    annotations: {coalmine.dev/judge.request-success-rate: threshold gather=100, coalmine.dev/step-lengths: 50=3m}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
    service: {port: 80}
    analysis:
      interval: 1m
      threshold: 3
      stepWeights: [50]
      metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
model: {requests: 1} # 30 a minute reach the canary, so each of three checks takes four minutes
expect:
  phase: Succeeded
  events: [{text: /Wait for more requests/, count: 9}]
