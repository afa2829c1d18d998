title: a forgiven value or empty answer neither gives a version all traffic nor promotes it
canary:
  apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata:
    name: podinfo
    namespace: test
    annotations: {coalmine.dev/judge.request-success-rate: consecutive k=2}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
    service: {port: 80}
    progressDeadlineSeconds: 60
    analysis:
      interval: 1m
      threshold: 1
      stepWeights: [20, 50, 100]
      metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
metrics:
  request-success-rate: [100, 90, 100, none, 100]
expect:
  phase: Succeeded
  events:
    - /canary weight 50/
    - {text: /request-success-rate was only forgiven/, at: 3m}
    - {text: /canary weight 100/, at: 4m}
    - {text: /request-success-rate was only forgiven/, at: 5m}
    - {text: /Copying/, at: 6m}
