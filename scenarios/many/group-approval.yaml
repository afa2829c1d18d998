title: nobody is promoted before the last approval, and a member that waits is still judged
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
    analysis:
      <<: *policy
      webhooks: [{name: approve, type: confirm-promotion, url: "http://gate.test/"}]
canaries:
  pay: {hooks: {approve: closed}}
  web: {metrics: {request-success-rate: {during: [{from: 20m, to: 1h, is: 96}], otherwise: 100}}}
expect:
  canaries:
    web: {phase: Failed, promoted: v1, finished: 21m}
    pay: {phase: Failed, promoted: v1, finished: 21m}
