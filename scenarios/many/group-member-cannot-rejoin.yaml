title: the group waits for a member that was taken back, even after another one is reverted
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
  - {at: 9m, suspend: true, canary: cart}
  - {at: 10m, deploy: v3, canary: pay}
  - {at: 15m, deploy: v1, canary: web}
canaries:
  pay: {metrics: {request-success-rate: {versions: {v2: 96, default: 100}}}}
until: 1h
expect:
  canaries:
    pay: {phase: Progressing, promoted: v1, weights: [10, 0]}
