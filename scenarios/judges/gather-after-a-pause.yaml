title: a version begins to fail while nobody checks it
canary:
  apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata:
    name: podinfo
    namespace: test
    annotations: {coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=30m}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
    service: {port: 80}
    analysis:
      interval: 1m
      threshold: 2
      stepWeights: [20, 50]
      metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
model: {requests: 100, versions: {v2: {errors: 0%, onset: {at: 50m, errors: 10%}}}}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 2m30s, command: pause}
  - {at: 53m, command: resume}
expect: {phase: Failed}
