# Found by coalmine prove. `coalmine simulate` shows it tick by tick.
title: the same events under the old policy
world: {replicas: 4, startup: 0s}
timeline:
  - {at: 0s, deploy: v2}
metrics:
  request-success-rate: [disaster]
  request-duration: good
until: 2m1s
expect: {phase: Failed, canaryWeight: 0, failedChecks: 0, iterations: 0}
canary:
  apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata:
    annotations:
      coalmine.dev/judge.request-duration: threshold gather=100 max-wait=1h
      coalmine.dev/judge.request-success-rate: threshold gather=100 disaster=50 max-wait=1h
      coalmine.dev/rollback: at-once
    name: web
    namespace: shop
  spec:
    analysis:
      interval: 1m
      metrics:
      - interval: 1m
        name: request-success-rate
        thresholdRange:
          min: 99
      - interval: 1m
        name: request-duration
        thresholdRange:
          max: 500
      stepWeights:
      - 33
      - 50
      threshold: 3
    provider: istio
    service:
      port: 80
    targetRef:
      apiVersion: apps/v1
      kind: Deployment
      name: web
