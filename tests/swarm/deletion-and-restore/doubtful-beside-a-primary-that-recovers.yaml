life: v1
title: a primary that gets its last pod within two minutes keeps the traffic
canary: {analysis: {webhooks: [{name: gate, type: confirm-promotion, url: "http://gate.test/"}]}}
hooks: {gate: 403}
world: {startup: 40s}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 290s, scale: {primary: 3}}
  - {at: 5m, delete: true}
expect: {promoted: v1, serving: 3, event: podinfo-primary keeps serving, states: [{at: 320s, serving: 2}]}
