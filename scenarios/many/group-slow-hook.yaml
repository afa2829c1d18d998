title: a member goes back with its group before its own slow webhook has answered
canary:
  - name: web
    annotations: {coalmine.dev/group: checkout}
    analysis:
      interval: 1m
      threshold: 2
      maxWeight: 50
      stepWeight: 10
      webhooks: [{name: load, url: "http://load.test/", timeout: 10m}]
  - name: pay
    annotations: {coalmine.dev/group: checkout}
    analysis: {interval: 1m, threshold: 2, maxWeight: 50, stepWeight: 10}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 4m30s, command: abort, canary: pay}
canaries:
  web: {hooks: {load: {status: 200, takes: 9m}}}
expect:
  canaries:
    web: {phase: Failed, weights: [10, 0], finished: 4m30s}
    pay: {phase: Failed, weights: [10, 0], finished: 4m30s}
