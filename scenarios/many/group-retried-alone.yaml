title: a member that is retried on purpose goes alone, and waits for nobody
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
  - {at: 10m, command: retry, canary: web}
canaries:
  pay: {metrics: {request-success-rate: 96}}
expect:
  canaries:
    web: {phase: Succeeded, promoted: v2}
    cart: {phase: Failed, rollouts: 1}
    pay: {phase: Failed, rollouts: 1}
