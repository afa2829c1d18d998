title: a member that was taken back does not go alone with a later push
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
timeline:
  - {at: 0s, deploy: v2}
  - {at: 10m, deploy: v3, canary: web}
canaries:
  pay: {metrics: {request-success-rate: 96}}
until: 1h
expect:
  canaries:
    web: {phase: Failed, promoted: v1, rollouts: 1}
    cart: {phase: Failed, rollouts: 1}
    pay: {phase: Failed, rollouts: 1}
