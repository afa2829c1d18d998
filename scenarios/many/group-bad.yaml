title: one member is slow, one breaks at 30 %, and all go back
canary:
  - name: web
    annotations: {coalmine.dev/group: checkout}
    analysis: &policy
      interval: 1m
      threshold: 2
      maxWeight: 50
      stepWeight: 10
      metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]
  - name: cart
    annotations: {coalmine.dev/group: checkout}
    analysis: *policy
  - name: pay
    annotations: {coalmine.dev/group: checkout}
    analysis: *policy
canaries:
  cart: {world: {startup: 150s}}
  pay: {metrics: {request-success-rate: [100, 100, 96]}}
expect:
  canaries:
    pay: {phase: Failed, weights: [10, 20, 30, 0], finished: 7m}
    web: &taken-back
      phase: Failed
      weights: [10, 20, 30, 0]
      finished: 7m
      alerts: [{text: Rolling back together with pay.test of group checkout, count: 1}]
    cart: *taken-back
