life: v1
title: by pods, a number shares the fate of a config that is aborted before its release begins
canary: {provider: kubernetes, analysis: {webhooks: [{name: gate, type: confirm-rollout, url: "http://gate.test/"}]}}
hooks: {gate: 403}
rules: [] # the sync keeps idle pods in the target, which they do not allow at rest
timeline:
  - {at: 2m, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {pool: "10"}}}
  - {at: 2m, sync: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {replicas: 8}}}
  - {at: 4m, command: abort}
expect: {phase: Failed, config: {pool: "50"}, canaryPods: 8, never: {primaryPods: 8}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {pool: "50"}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
