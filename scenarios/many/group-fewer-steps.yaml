title: a member that has taken all of its fewer steps is not behind, even after a failed check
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
    analysis: {<<: *policy, stepWeight: 25}
canaries:
  pay: {metrics: {request-success-rate: [100, 100, 100, 96, 100]}}
expect:
  canaries:
    web: {phase: Succeeded, weights: [10, 20, 30, 40, 50, 0]}
    pay: {phase: Succeeded, weights: [25, 50, 0]}
