title: in place, a webhook's rollback survives a restart while the old pods start
canary:
  annotations: {coalmine.dev/in-place: "true"}
  provider: kubernetes
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50, 75]
    webhooks: [{name: switch, type: rollback, url: "http://switch.test/"}]
world: {replicas: 4, startup: 40s}
hooks: {switch: 403}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 2m30s, open: switch}
  - {at: 2m55s, close: switch}
  - {at: 2m56s, restart: true}
expect: {phase: Failed, promoted: v1}
