life: v1
title: a version at a gate takes over from a primary without pods, also across a restart
canary: {analysis: {webhooks: [{name: gate, type: confirm-promotion, url: "http://gate.test/"}]}}
hooks: {gate: 403}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 170s, pods: {primary: down}}
  - {at: 3m, delete: true}
  - {at: 183s, restart: true}
expect:
  applied: v2
  primaryPods: 0
  serving: 2
  event: although it was waiting for an approval, because podinfo-primary lacks ready pods
