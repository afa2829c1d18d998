title: a release that fails hands its turn to the oldest, and other namespaces do not wait
maxRolloutsPerNamespace: 1
canary:
  - name: web
    analysis: &policy
      interval: 1m
      threshold: 2
      maxWeight: 20
      stepWeight: 10
      metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]
  - name: cart
    analysis: *policy
  - name: pay
    analysis: *policy
  - name: blog
    namespace: press
    analysis: *policy
timeline:
  - {at: 0s, deploy: v2, canary: web}
  - {at: 1m, deploy: v2, canary: pay}
  - {at: 2m, deploy: v2, canary: cart}
  - {at: 3m, deploy: v2, canary: blog}
canaries:
  web: {metrics: {request-success-rate: 96}}
expect:
  canaries:
    web: {phase: Failed, finished: 3m}
    pay: {phase: Succeeded, finished: 8m}
    cart: {phase: Succeeded, finished: 13m}
    blog: {phase: Succeeded, finished: 8m}
