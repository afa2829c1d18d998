title: a namespace that the others have not named cannot take them back
canary:
  - name: web
    namespace: shop
    annotations: {coalmine.dev/group: checkout, coalmine.dev/group-namespaces: "shop, bank"}
    analysis: &policy
      interval: 1m
      threshold: 2
      maxWeight: 50
      stepWeight: 10
      metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]
  - name: pay
    namespace: bank
    annotations: {coalmine.dev/group: checkout, coalmine.dev/group-namespaces: "shop, bank"}
    analysis: *policy
  - name: guest
    namespace: lab
    annotations: {coalmine.dev/group: checkout, coalmine.dev/group-namespaces: "shop, bank, lab"}
    analysis: *policy
canaries:
  pay: {world: {startup: 150s}}
  guest: {metrics: {request-success-rate: 96}}
expect:
  canaries:
    web: {phase: Succeeded, states: [{at: 2m30s, canaryWeight: 0}]}
    pay: {phase: Succeeded}
    guest: {phase: Failed, finished: 3m}
