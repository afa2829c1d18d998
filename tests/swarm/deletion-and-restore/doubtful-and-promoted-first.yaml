life: v1
title: a promote before the deletion lets a version at a gate through
canary: {analysis: {webhooks: [{name: gate, type: confirm-promotion, url: "http://gate.test/"}]}}
hooks: {gate: 403}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 178s, command: promote}
  - {at: 3m, delete: true}
expect: {applied: v2, primaryPods: 0, serving: 2}
