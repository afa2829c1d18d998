title: a quick revert of one member does not make the other one start over
canary:
  - name: web
    annotations: {coalmine.dev/group: checkout}
    analysis: &policy
      interval: 1m
      threshold: 2
      maxWeight: 50
      stepWeight: 10
      metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]
  - name: pay
    annotations: {coalmine.dev/group: checkout, coalmine.dev/quick-revert: 1h}
    analysis: *policy
timeline:
  - {at: 0s, deploy: v2}
  - {at: 10m, deploy: v3, canary: web}
  - {at: 13m30s, deploy: v1, canary: pay}
expect:
  canaries:
    web: {promoted: v3, weights: [10, 20, 30, 40, 50, 0, 10, 20, 30, 40, 50, 0]}
    pay: {promoted: v1, weights: [10, 20, 30, 40, 50, 0, 100, 0]}
