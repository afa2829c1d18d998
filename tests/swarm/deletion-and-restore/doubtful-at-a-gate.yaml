life: v1
title: a deletion keeps a version at a closed gate off
canary: {analysis: {webhooks: [{name: gate, type: confirm-promotion, url: "http://gate.test/"}]}}
hooks: {gate: 403}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 3m, delete: true}
expect: {promoted: v1, serving: 2, event: because the version in podinfo was waiting for an approval}
