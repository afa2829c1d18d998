title: each check of a long step adds to the requests that the last one waits for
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
model: {requests: 1} # 30 a minute reach the canary, so 300 take ten minutes, of which the step has three
expect:
  phase: Succeeded
  events: [{text: /Wait for more requests/, count: 7}, {text: /Copying/, at: 11m}]
