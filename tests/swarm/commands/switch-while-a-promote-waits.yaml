life: v1
title: the rollback switch is asked while a person's promote waits for a change freeze
canary: {analysis: {webhooks: [{name: switch, type: rollback, url: "http://switch/"}]}}
hooks: {switch: closed}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 52s, fail: update Deployment/podinfo-primary, status: 403, for: 5m}
  - {at: 55s, command: promote}
  - {at: 95s, open: switch}
expect:
  states: [{at: 94s, canaryWeight: 20}, {at: 105s, canaryWeight: 0}, {at: 110s, phase: Failed}]
  promoted: v1
