# The image of v2 cannot be pulled. Somebody does not wait for the deadline, and turns the rollback switch on.
life: v1
title: the rollback switch is asked while the new version gets ready
canary: {analysis: {webhooks: [{name: switch, type: rollback, url: "http://switch/"}]}}
hooks: {switch: closed}
timeline:
  - {at: 50s, pods: {canary: down}}
  - {at: 55s, deploy: v2}
  - {at: 2m, open: switch}
until: 1h
expect:
  promoted: v1
  states:
    - {at: 2m15s, phase: Failed}
