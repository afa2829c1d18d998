# Somebody promotes a version whose pods never come. Then the rollback switch is turned on.
life: v1
title: the rollback switch is asked while a promotion by hand waits for pods
canary: {analysis: {webhooks: [{name: switch, type: rollback, url: "http://switch/"}]}}
hooks: {switch: closed}
timeline:
  - {at: 50s, pods: {canary: down}}
  - {at: 55s, deploy: v2}
  - {at: 65s, command: promote}
  - {at: 95s, open: switch}
until: 2m
expect: {phase: Failed, promoted: v1}
