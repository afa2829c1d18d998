title: a member that waits for its approval is not behind, although it names no iterations
provider: kubernetes
canary:
  - name: web
    annotations: {coalmine.dev/group: checkout}
    analysis: &policy {interval: 1m, threshold: 2, stepWeight: 10}
  - name: pay
    annotations: {coalmine.dev/group: checkout}
    analysis:
      <<: *policy
      webhooks: [{name: approve, type: confirm-promotion, url: "http://gate.test/"}]
timeline:
  - {at: 0s, deploy: v2}
  - {at: 13m30s, command: pause, canary: pay}
  - {at: 14m30s, command: resume, canary: pay}
canaries:
  pay: {hooks: {approve: {at: {0s: closed, 15m: open}}}}
expect:
  canaries:
    web: {phase: Succeeded, states: [{at: 15m, iterations: 10}]}
    pay: {phase: Succeeded}
