# Found by coalmine prove. `coalmine simulate` shows it tick by tick.
title: 'the new policy can expose users more: when request-success-rate is a disaster, after 2m it gives 33 % of the traffic to a version that the old one has rolled back'
world: {replicas: 4, startup: 0s}
timeline:
  - {at: 0s, deploy: v2}
metrics:
  request-success-rate: [bad]
  request-duration: good
until: 2m1s
expect: {phase: Progressing, canaryWeight: 33, failedChecks: 1, iterations: 0}
canary:
  apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata:
    annotations:
      coalmine.dev/judge.request-duration: threshold gather=100 max-wait=1h
      coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=1h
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
