life: v1
title: a primary that lacks a pod gets two minutes, and then the target takes over
canary: {analysis: {webhooks: [{name: gate, type: confirm-promotion, url: "http://gate.test/"}]}}
hooks: {gate: 403}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 170s, pods: {primary: 1}}
  - {at: 3m, delete: true}
expect: {applied: v2, primaryPods: 0, serving: 2, states: [{at: 295s, primaryPods: 2}, {at: 320s, primaryPods: 0}]}
