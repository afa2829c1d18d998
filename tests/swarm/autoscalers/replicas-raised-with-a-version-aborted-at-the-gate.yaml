life: v1
title: a number shares the fate of a version that is aborted before its release begins
canary: {analysis: {webhooks: [{name: gate, type: confirm-rollout, url: "http://gate.test/"}]}}
hooks: {gate: 403}
rules: [] # the sync keeps idle pods in the target, which they do not allow at rest
timeline:
  - {at: 2m, sync: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {replicas: 8, template: {spec: {containers: [{name: podinfo, image: "podinfo:v2"}]}}}}}
  - {at: 4m, command: abort}
expect: {phase: Failed, promoted: v1, canaryPods: 8, never: {primaryPods: 8}}
