title: a member starts late, so the other one begins again with it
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
    annotations: {coalmine.dev/group: checkout}
    analysis: *policy
timeline:
  - {at: 0s, deploy: v2, canary: web}
  - {at: 2m30s, deploy: v2, canary: pay}
expect:
  canaries:
    web:
      phase: Succeeded
      weights: [10, 20, 30, 0, 10, 20, 30, 40, 50, 0]
      states: [{at: 3m30s, canaryWeight: 0}, {at: 6m30s, canaryWeight: 30}]
    pay:
      phase: Succeeded
      weights: [10, 20, 30, 40, 50, 0]
      states: [{at: 6m30s, canaryWeight: 30}]
